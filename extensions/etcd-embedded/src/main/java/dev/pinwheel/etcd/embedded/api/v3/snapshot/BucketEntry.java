package dev.pinwheel.etcd.embedded.api.v3.snapshot;

import dev.pinwheel.etcd.embedded.state.Bytes;

/** A key-value pair in a bbolt bucket. */
record BucketEntry(Bytes key, Bytes value) {}
