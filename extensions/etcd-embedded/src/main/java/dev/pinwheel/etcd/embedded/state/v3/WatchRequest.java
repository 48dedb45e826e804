package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;

/**
 * A request to create a watch.
 *
 * @param rangeEnd as in {@link Range}
 * @param startRevision 0 to start at the next revision
 * @param watchId 0 to let the server choose
 * @param notifiesProgress whether the client wants periodic progress notifications while there are no events
 * @param fragments whether the server may split large messages
 */
public record WatchRequest(
        Bytes key,
        Bytes rangeEnd,
        long startRevision,
        long watchId,
        boolean skipsPuts,
        boolean skipsDeletions,
        boolean wantsPrevious,
        boolean notifiesProgress,
        boolean fragments) {

    /** Watches from the next revision, without any option. */
    public static WatchRequest of(Bytes key, Bytes rangeEnd) {
        return new WatchRequest(key, rangeEnd, 0, 0, false, false, false, false, false);
    }
}
