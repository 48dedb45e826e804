package dev.pinwheel.etcd.migrate;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The copy loop: reads a snapshot, writes the differences, and then follows changes. After a watch gap, or whenever it
 * cannot be sure that v3 is in sync, it starts over from a new snapshot, as it does after a restart.
 */
final class Copy {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration BATCH_TIME = Duration.ofMillis(50);
    private static final Duration EVENT_WAIT = Duration.ofMillis(10);
    private static final Duration MAX_SILENCE = Duration.ofSeconds(2);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** A watch delivers every change or reports a gap, so only a long outage reaches this limit. */
    private static final Duration MAX_DELETION_WAIT = Duration.ofMinutes(1);

    private final Queue<CompletableFuture<Boolean>> requests = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Progress> progress = new AtomicReference<>(Progress.START);
    private final Retry retry = new Retry(
            Duration.ofSeconds(Long.MAX_VALUE), problem -> progress.updateAndGet(now -> now.withProblem(problem)));
    private final Source source;
    private final Ownership ownership;
    private final SharedLeases leases;
    private final LeaseWarning leaseWarning;
    private final TtlWarning ttlWarning;
    private Target target;
    private long nextSnapshot = System.nanoTime();
    private volatile long lastCheck;

    /** Takes ownership of the prefix, or throws if that is not safe. */
    Copy(Source first, EtcdClient v3, StartChecks checks, SharedLeases leases) {
        String owner = UUID.randomUUID().toString();
        Ownership.Claim claim =
                new Ownership(v3, new StateStore(v3.kv(), first.scope(), first.retry()), owner).acquire(first, checks);
        Scope scope = claim.stored().state().scope();
        this.source = new Source(first.client(), scope, retry);
        this.ownership = new Ownership(v3, new StateStore(v3.kv(), scope, retry), owner);
        this.target = new Target(ownership.store(), claim, progress);
        this.leases = leases;
        this.leaseWarning = new LeaseWarning(v3);
        this.ttlWarning = new TtlWarning(scope);
    }

    Progress progress() {
        Progress copied = requireNonNull(progress.get());
        Progress now = copied.withProblem(copied.problem().or(leases::problem));
        // Report at least one change behind if the last check is old. A call to an unresponsive cluster only fails
        // after its timeout, and "0 changes behind" would be misleading until then.
        boolean isOld = System.nanoTime() - lastCheck > MAX_SILENCE.toNanos();
        return isOld ? now.behind(now.isFollowing(), Math.max(1, now.changesBehind())) : now;
    }

    /** Returns a future that completes when v3 has a snapshot that was read after this call. */
    CompletableFuture<Boolean> catchUp() {
        CompletableFuture<Boolean> request = new CompletableFuture<>();
        requests.add(request);
        return request;
    }

    /** Runs until the thread is interrupted, or the copy cannot continue. */
    void run() {
        try (Watches watches = new Watches()) {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    follow(copySnapshot(watches), watches);
                    target.flush();
                } catch (Target.StaleException stale) {
                    progress.updateAndGet(now -> now.behind(false, 1));
                    leases.renew();
                    target = new Target(ownership.store(), ownership.reload(), progress);
                }
            }
        }
    }

    /**
     * Records that the copy has ended. After a failure the lag is unknown, so it reports at least one change behind.
     */
    void ended(boolean hasFailed) {
        progress.updateAndGet(now -> now.behind(false, Math.max(hasFailed ? 1 : 0, now.changesBehind())));
    }

    /** Copies a snapshot, and replaces the watches with ones that continue after it. */
    private Rules copySnapshot(Watches watches) {
        progress.updateAndGet(now -> now.behind(false, Math.max(1, now.changesBehind())));
        while (requests.isEmpty() && System.nanoTime() - nextSnapshot < 0) {
            Retry.pause(EVENT_WAIT);
        }
        List<CompletableFuture<Boolean>> waiting = List.copyOf(requests);
        Source.Snapshot snapshot = readSnapshot();
        ownership.check();
        Rules rules = new Rules(
                source.scope(), snapshot.ttls(), target, ttl -> retry.get(() -> leases.idFor(ttl)), ttlWarning);
        if (!watches.isEmpty() && rules.isEmptied(snapshot)) {
            applyPendingDeletions(rules, watches);
        }
        leaseWarning.beforeCopying(
                snapshot.keys().stream().filter(rules::getsLease).count());
        rules.apply(snapshot, remaining -> progress.updateAndGet(now -> now.behind(false, remaining)));
        watches.clear(); // Not earlier: if the target was stale, the next snapshot may need their deletions.
        long leftOut =
                snapshot.keys().stream().filter(key -> !rules.isCopied(key)).count();
        long behind = source.index() - snapshot.lastIndex();
        lastCheck = System.nanoTime();
        progress.updateAndGet(now -> now.afterSnapshot(leftOut).behind(true, behind));
        waiting.forEach(request -> request.complete(true));
        requests.removeIf(CompletableFuture::isDone);
        snapshot.indexes()
                .forEach((root, index) -> watches.add(
                        source.watch(root, Source.position(target.state().cluster(), index))));
        return rules;
    }

    /**
     * Applies the events that emptied the directory, for example when consumers drained a queue. To guard against
     * accidents, a snapshot alone is not allowed to empty v3.
     */
    private void applyPendingDeletions(Rules rules, Watches watches) {
        long deadline = System.nanoTime() + MAX_DELETION_WAIT.toNanos();
        target.findForeignKeys(Stream.empty());
        watches.uncommitted().forEach(rules::applyIfDeletion);
        target.flush();
        try {
            while (target.hasPermanentKeys() && System.nanoTime() - deadline < 0) {
                watches.next(EVENT_WAIT).ifPresent(rules::applyIfDeletion);
                target.flush();
            }
        } catch (WatchGapException gap) {
            // The events are lost. Applying the snapshot now ends the copy, and tells the user what to do.
        }
    }

    /**
     * Reads a snapshot, and delays the next one by four times the read's duration, up to {@link #MAX_PAUSE}. Reading
     * the whole tree delays the applications' writes.
     */
    private Source.Snapshot readSnapshot() {
        long start = System.nanoTime();
        Source.Snapshot snapshot = source.snapshot(target.state());
        long end = System.nanoTime();
        nextSnapshot = end + Math.min(4 * (end - start), MAX_PAUSE.toNanos());
        return snapshot;
    }

    /** Applies changes until a new snapshot is needed. */
    private void follow(Rules rules, Watches watches) {
        while (true) {
            long goal = source.index();
            long end = System.nanoTime() + CHECK_INTERVAL.toNanos();
            while (System.nanoTime() - end < 0) {
                if (!requests.isEmpty() || !applyBatch(rules, watches)) {
                    return;
                }
            }
            if (leases.takeLoss()) {
                throw new Target.StaleException();
            }
            ownership.check();
            long lag = watches.takeLag(goal);
            progress.updateAndGet(now -> now.behind(true, lag));
            lastCheck = end;
        }
    }

    /** Returns false if a new snapshot is needed. */
    private boolean applyBatch(Rules rules, Watches watches) {
        long end = System.nanoTime() + BATCH_TIME.toNanos();
        try {
            while (System.nanoTime() - end < 0) {
                Optional<WatchEvent.Change> change = watches.next(EVENT_WAIT);
                if (change.isEmpty()) {
                    break;
                }
                if (!rules.apply(change.get())) {
                    return false;
                }
            }
        } catch (WatchGapException gap) {
            watches.clear();
            return false; // The snapshot finds out whether this is another cluster, or a restored one.
        }
        target.flush();
        watches.markCommitted();
        return true;
    }
}
