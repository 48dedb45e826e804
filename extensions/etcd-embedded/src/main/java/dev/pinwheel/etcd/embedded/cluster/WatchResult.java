package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v2.KeysError;

/** The result of a v2 watch request. */
public sealed interface WatchResult {

    /** A started watch. The caller must close {@code events}. */
    record Started(EventQueue events, long index, long raftIndex, long raftTerm) implements WatchResult {}

    record Refused(KeysError error) implements WatchResult {}
}
