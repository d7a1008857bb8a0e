package io.regent.it.torture;

/** A row that a client has numbered. */
record Row(int client, int number) {}
