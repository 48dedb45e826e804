package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import java.net.URI;

/**
 * Why a watch ended. This is a value rather than an exception, so that the exception can be created on the caller's
 * thread.
 */
sealed interface WatchEnd {

    /**
     * Changes may have been missed, and the user did not ask for a resync.
     *
     * @param from the first index that may have been missed
     * @param position where to start a new watch in order to resume after the gap
     */
    record Gap(long from, GapReason reason, WatchPosition position) implements WatchEnd {}

    /** etcd rejected a poll or a read. */
    record Refused(ErrorBody error, URI endpoint) implements WatchEnd {}

    /** Several responses in a row were invalid. */
    record Invalid(InvalidResponse response) implements WatchEnd {}
}
