package dev.pinwheel.etcd.embedded.state.v2;

/** The result of registering a watch. */
public sealed interface Registration {

    /** A matching event was found in the history. As in etcd, even a streaming watch then receives no more events. */
    record Found(Event event, long index) implements Registration {}

    /** The watcher with this id waits for events. */
    record Waiting(long watcher, long index) implements Registration {}

    /** The history does not go back far enough. */
    record Refused(KeysError error) implements Registration {}
}
