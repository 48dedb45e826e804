package dev.pinwheel.etcd.embedded.state.v2;

import java.time.Instant;

/** The time of an operation, and the index that it gets if it changes the store. */
record Moment(Instant now, long nextIndex) {}
