package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches one key, and tells its owner when to read the key again: after a change, after a failure, and every 30 s. The
 * owner is a contender, a managed key or a claim, and calls this class only from its mailbox.
 */
public final class KeyWatch {
    /**
     * The key is reread at this interval even without an event. A compaction can drop any event before 3.4.31 and
     * 3.5.13 (etcd issue 17529), and a deletion before 3.4.36 and 3.5.18 (etcd issues 18089 and 19179). Later releases
     * also need the read, because a watch can miss a restore from a backup.
     */
    private static final Duration REREAD_INTERVAL = Duration.ofSeconds(30);

    private final LeaseServices services;
    private final WatchedRange range;
    private final boolean isAligned;
    private final Predicate<WatchEvent> isRelevant;
    private final Executor mailbox;
    private final Runnable whenDue;

    private @Nullable Changes watch;
    private Timer.Task next = Timer.Task.NEVER;
    private long responseRevision;

    /**
     * The revision of the last relevant event. A read is due only if it exceeds {@link #responseRevision}, because the
     * event for the owner's own write can arrive before that write's response.
     */
    private long eventRevision;

    private boolean isDue;
    private boolean isReadDenied; // Reset when the next read begins, or a response shows the key.
    private int failures;

    /**
     * Creates a watch that starts on the first call to {@link #onKeySeen}.
     *
     * @param isAligned whether to align the periodic reads with other keys' reads, so that they can be batched
     * @param isRelevant runs in the mailbox, and returns whether an event requires a read
     * @param whenDue runs in the mailbox when a read may have become due
     */
    public KeyWatch(
            LeaseServices services,
            WatchedRange range,
            boolean isAligned,
            Predicate<WatchEvent> isRelevant,
            Executor mailbox,
            Runnable whenDue) {
        this.services = services;
        this.range = range;
        this.isAligned = isAligned;
        this.isRelevant = isRelevant;
        this.mailbox = mailbox;
        this.whenDue = whenDue;
    }

    /**
     * Returns whether a read is due, and resets that state. If the result is true, the caller must read the key now.
     */
    public boolean beginRead() {
        boolean wasDue = isDue || eventRevision > responseRevision;
        isReadDenied &= !wasDue;
        isDue = false;
        eventRevision = 0;
        return wasDue;
    }

    /**
     * Records the position of a response that showed the key's state, and starts watching from there if not already
     * watching.
     */
    public void onKeySeen(WatchPosition position) {
        responseRevision = position.revision();
        isReadDenied = false;
        readRegularly();
        if (watch == null) {
            watch = new Changes(position);
        }
    }

    /** Schedules a read after a pause, because the last read or the watch has failed. */
    public void onFailure() {
        readAfter(Retries.pause(++failures, services.environment().random()), false);
    }

    /**
     * Stops the watch after etcd has denied a read, and leaves only the periodic read. Further calls of this method do
     * not postpone that read.
     */
    public void onReadDenied() {
        if (isReadDenied) {
            return;
        }
        isReadDenied = true;
        stop();
        isDue = false;
        eventRevision = 0;
        readRegularly();
    }

    /**
     * Returns whether the caller may now retest its read permission by sending a conditional write. After
     * {@link #onReadDenied}, returns false until the next periodic read is due. Unlike {@link #beginRead}, this leaves
     * that read pending, unless the caller reports another denial.
     */
    public boolean beginCheck() {
        isReadDenied &= !isDue;
        return !isReadDenied;
    }

    public void stop() {
        next.cancel();
        if (watch != null) {
            watch.source.cancel();
            watch = null;
        }
    }

    private void readRegularly() {
        long elapsed = isAligned ? Math.floorMod(services.environment().nanoTime(), REREAD_INTERVAL.toNanos()) : 0;
        readAfter(REREAD_INTERVAL.minusNanos(elapsed), true);
    }

    private void readAfter(Duration pause, boolean isRegular) {
        next.cancel();
        next = services.environment()
                .timer()
                .after(
                        pause,
                        () -> mailbox.execute(() -> {
                            failures = isRegular ? 0 : failures;
                            isDue = true;
                            whenDue.run();
                        }));
    }

    private final class Changes implements Source.Listener<WatchEvent> {
        private final Source source;

        Changes(WatchPosition after) {
            source = services.watches().open(range, WatchOptions.from(after), this);
            source.request(1);
        }

        @Override
        public void event(WatchEvent event) {
            ifCurrent(() -> {
                if (isRelevant.test(event)) {
                    eventRevision = event.position().revision();
                }
                failures = 0;
                source.request(1);
                whenDue.run();
            });
        }

        @Override
        public void ended(Supplier<RuntimeException> reason) {
            ifCurrent(() -> {
                watch = null;
                eventRevision = 0;
                onFailure();
            });
        }

        private void ifCurrent(Runnable task) {
            mailbox.execute(() -> {
                if (watch == this) {
                    task.run();
                }
            });
        }
    }
}
