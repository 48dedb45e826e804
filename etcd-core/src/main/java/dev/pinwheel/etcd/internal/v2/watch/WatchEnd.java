package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import java.net.URI;

/** Why a watch has ended. A value, so that the exception is made on the caller's thread. */
sealed interface WatchEnd {

    /**
     * Changes may be missing, and the user has not asked for a snapshot instead.
     *
     * @param from the first index of the range in which they may be
     * @param position where a new watch begins that goes on after the gap
     */
    record Gap(long from, GapReason reason, WatchPosition position) implements WatchEnd {}

    /** etcd refused. */
    record Refused(ErrorBody error, URI endpoint) implements WatchEnd {}

    /** Several responses in a row were invalid. */
    record Invalid(InvalidResponse response) implements WatchEnd {}
}
