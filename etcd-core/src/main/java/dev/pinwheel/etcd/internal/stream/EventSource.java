package dev.pinwheel.etcd.internal.stream;

import dev.pinwheel.etcd.WatchPosition;

/** A {@link Source} of watch events that also tracks the watch's position. Thread-safe. */
public interface EventSource extends Source {

    /** Returns the position that the source has reached. It never advances past an undelivered event. */
    WatchPosition position();
}
