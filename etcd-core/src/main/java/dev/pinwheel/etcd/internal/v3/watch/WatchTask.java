package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/** What a watch has to do next. */
sealed interface WatchTask {

    /** Read the range, or only the revision of the store. */
    sealed interface Read extends WatchTask {
        boolean withEntries();
    }

    /** Read the revision at which the watch starts. */
    record Begin(boolean withEntries) implements Read {}

    /**
     * Read the cluster's revision, because a member is behind the watch. Either the member lags, or the cluster was
     * restored.
     *
     * @param lowerReads how many reads have found the whole cluster behind the watch
     */
    record Verify(int lowerReads) implements Read {
        @Override
        public boolean withEntries() {
            return false;
        }
    }

    /**
     * Read the revision at which to resume after a gap.
     *
     * @param from the first revision whose changes may be lost
     */
    record Resync(long from, GapReason reason, boolean withEntries) implements Read {}

    /**
     * Reload a mirror that looks current, but whose next revision was compacted. This is a gap only if the range has
     * changed.
     *
     * @param expected the mirror's entries
     */
    record Recheck(List<KeyValue> expected) implements Read {
        @Override
        public boolean withEntries() {
            return true;
        }
    }

    /**
     * Receive changes from a member.
     *
     * @param isVerified whether the cluster is known to have reached the watch's revision
     * @param toSkip how many changes of the first revision an earlier stream has already delivered
     * @param held the last change of a fragment, held back until the next fragment shows whether its revision is
     *     complete
     */
    record Receive(boolean isVerified, int toSkip, Optional<WatchedChange> held) implements WatchTask {
        /** Nothing was received yet. */
        static final Receive FIRST = new Receive(false, 0, Optional.empty());
    }

    /**
     * End the watch with an exception, because changes may be lost.
     *
     * @param position where a new watch can resume after the gap
     */
    record ReportGap(long from, GapReason reason, WatchPosition position) implements WatchTask {}
}
