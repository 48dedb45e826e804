package dev.pinwheel.etcd.internal.v3.lock;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.VitalTask;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.hold.Queues;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a listener who leads an election, using a mirror of the candidates' keys. Opens a new mirror if the current one
 * fails, for example because etcd denies the read. Thread-safe.
 */
final class LeaderObservation implements Elections.Observation {
    private final Queues queues;
    private final LockQueue queue;
    private final Consumer<Optional<String>> listener;
    private volatile @Nullable Mirror mirror;
    private volatile boolean isClosed;
    private volatile @Nullable Throwable lastFailure;
    private final VitalTask reopen;

    // The fields below need no lock: only one mirror is open at a time, and its callbacks never overlap.
    private final Retries retries;
    private Optional<Bytes> last = Optional.empty(); // Different binary values can decode to the same text.
    private boolean hasNotified;

    private LeaderObservation(Queues queues, LockQueue queue, Consumer<Optional<String>> listener) {
        this.queues = queues;
        this.queue = queue;
        this.listener = requireNonNull(listener, "listener");
        this.reopen = new VitalTask(queues.calls().timer(), this::reopen);
        this.retries = new Retries("observing " + queue, queues.calls());
    }

    /**
     * Starts observing, and makes the first listener call on this thread. If that call throws, the observation ends.
     */
    static LeaderObservation start(Queues queues, LockQueue queue, Consumer<Optional<String>> listener) {
        LeaderObservation observation = new LeaderObservation(queues, queue, listener);
        observation.follow(queues.watches().mirror(observation.range(), queues.calls()));
        return observation;
    }

    private WatchedRange range() {
        return queues.operationsFor("observe", queue, queue.name())
                .watched(queue.contenders(), queues.calls())
                .asInternal();
    }

    private void follow(Mirror opened) {
        mirror = opened;
        if (isClosed) {
            opened.close();
            return;
        }
        try {
            VitalTask closing = new VitalTask(queues.calls().timer(), opened::close);
            Futures.whenDone(opened.onKeyChanges(_ -> onCandidatesChanged(opened, closing)), (_, failure) -> {
                closing.run();
                Throwable reason = failure == null ? lastFailure : failure;
                if (reason != null) {
                    openLater(reason);
                }
            });
        } catch (Throwable thrown) {
            opened.close();
            throw thrown;
        }
    }

    /** If the heap is too full to find the leader, closes the mirror, so that {@link #follow} opens another. */
    private void onCandidatesChanged(Mirror candidates, VitalTask closing) {
        boolean isFirstCall = !hasNotified;
        try {
            notifyIfChanged(candidates);
        } catch (VirtualMachineError full) {
            if (isFirstCall) {
                throw full;
            }
            lastFailure = full;
            closing.run();
        }
    }

    /**
     * Notifies the listener if the leader changed. Uses the latest entries, so a slow listener may miss intermediate
     * leaders.
     */
    private void notifyIfChanged(Mirror candidates) {
        List<KeyValue> entries;
        try {
            entries = candidates.entries();
        } catch (EtcdException | IllegalStateException ended) {
            return; // The mirror has ended, and follow() handles its failure.
        }
        Optional<Bytes> value = Candidates.leaderOf(queue, entries.stream()).map(KeyValue::valueBytes);
        Optional<String> leader = value.map(Candidates::textOf);
        if (!hasNotified) {
            hasNotified = true;
            last = value;
            listener.accept(leader);
        } else if (!value.equals(last)) {
            try {
                listener.accept(leader);
            } catch (Throwable thrown) {
                VitalTask.isolate(() -> queues.calls().events().callbackFailed(thrown));
            }
            last = value;
        }
    }

    private void openLater(Throwable failure) {
        lastFailure = failure;
        reopen.run();
    }

    private void reopen() {
        if (!isClosed && !queues.leases().isClosed()) {
            queues.calls().timer().after(retries.pauseAfter(requireNonNull(lastFailure)), this::open);
        }
    }

    private void open() {
        try {
            if (!isClosed) {
                Futures.whenDone(
                        queues.watches().startMirror(range(), queues.calls()),
                        (opened, failure) -> {
                            if (failure == null) {
                                retries.succeeded();
                                follow(opened);
                            } else {
                                openLater(failure);
                            }
                        },
                        this::openLater);
            }
        } catch (Throwable thrown) {
            openLater(thrown);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        Mirror current = mirror;
        if (current != null) {
            current.close();
        }
    }
}
