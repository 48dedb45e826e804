package dev.pinwheel.etcd.embedded.api.v3.snapshot;

import dev.pinwheel.etcd.embedded.state.Bytes;

/** A key of a bucket and its value. */
record BucketEntry(Bytes key, Bytes value) {}
