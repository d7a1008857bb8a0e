/** This process as a system service: the signals that it receives, and what it reports to systemd. */
@NullMarked
package io.regent.agent.service;

import org.jspecify.annotations.NullMarked;
