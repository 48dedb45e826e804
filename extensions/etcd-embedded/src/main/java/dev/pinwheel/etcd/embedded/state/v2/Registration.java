package dev.pinwheel.etcd.embedded.state.v2;

/** The result of a request to watch. */
public sealed interface Registration {

    /** The history had an event. A stream gets no others, as in etcd. */
    record Found(Event event, long index) implements Registration {}

    /** The watcher with this id waits for events. */
    record Waiting(long watcher, long index) implements Registration {}

    /** The history does not go back far enough. */
    record Refused(KeysError error) implements Registration {}
}
