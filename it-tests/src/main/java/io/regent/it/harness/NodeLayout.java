package io.regent.it.harness;

import java.nio.file.Path;

/**
 * Where a member listens and keeps its files.
 *
 * @param api the URL of its REST API without a path, with the login if changes need one
 */
record NodeLayout(String api, int restPort, int postgresPort, Path configuration, Path dataDirectory) {}
