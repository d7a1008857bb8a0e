package io.regent.it.torture;

/**
 * A commit that a client was told of.
 *
 * @param begun when it was asked for, in seconds of the run
 * @param told when the client heard that it is done
 * @param position in the log, a little before the record of the commit
 * @param standbys for how many the server made it wait
 */
record Commit(Row row, Reign reign, double begun, double told, long position, int standbys) {}
