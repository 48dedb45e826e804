package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Compaction;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.Lease;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.Store;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.state.v3.WatchQueue;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import dev.pinwheel.etcd.embedded.state.v3.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Everything that the cluster has committed. A compaction removes nothing from it. */
public final class CommitLog {
    private static final long FIRST_REVISION = 2;
    private static final Bytes ALL = new Bytes("\0");

    /** The key that {@link #bump} writes repeatedly to raise the revision. The checker ignores it. */
    private static final Bytes FILLER = Bytes.utf8("pinwheel/bump");

    private final Scheduler scheduler;
    private final Supplier<Store> newStore;
    private final List<Commit> commits = new ArrayList<>();
    private final List<Commit> revisions = new ArrayList<>();
    private final Map<Integer, RequestError> refusals = new HashMap<>();
    private final List<Commit> lost = new ArrayList<>();
    private Store store;
    private Watches watches;
    private WatchQueue changes;
    private long compacted;

    CommitLog(Scheduler scheduler, Supplier<Store> newStore) {
        this.scheduler = scheduler;
        this.newStore = newStore;
        clear();
    }

    private void clear() {
        commits.clear();
        revisions.clear();
        refusals.clear();
        compacted = 0;
        store = newStore.get();
        watches = new Watches(store);
        changes = watches.open();
        changes.create(new WatchRequest(ALL, ALL, 0, 0, false, false, true, false, false));
        var _ = changes.poll(); // Discard the "watch created" response.
    }

    /** Returns the whole log, including lease grants, compactions and operations that changed nothing. */
    public List<Commit> commits() {
        return List.copyOf(commits);
    }

    /** Returns the commits that have changed keys. */
    public List<Commit> revisions() {
        return List.copyOf(revisions);
    }

    /** Returns the commits that were rolled back by restoring a backup. */
    public List<Commit> lost() {
        return List.copyOf(lost);
    }

    public long revision() {
        return store.revision();
    }

    /** Returns the last compacted revision, or 0 if there has been no compaction. */
    public long compacted() {
        return compacted;
    }

    /** Returns the keys as they were at a revision. */
    public SortedMap<Bytes, KeyValue> at(long revision) {
        SortedMap<Bytes, KeyValue> keys = new TreeMap<>();
        for (long next = FIRST_REVISION; next <= revision; next++) {
            for (Event change : changesOf(next)) {
                keys.compute(change.keyValue().key(), (_, _) -> change.isDeletion() ? null : change.keyValue());
            }
        }
        return keys;
    }

    public SortedMap<Bytes, KeyValue> current() {
        return at(revision());
    }

    /** Returns the leases that exist now, in the order of their ids. */
    public List<Lease> leases() {
        return store.leases().stream()
                .sorted(Comparator.comparingLong(Lease::id))
                .toList();
    }

    /** Returns the leases that the given clients created and that still exist. */
    List<Long> leasesOf(List<String> clients) {
        return commits.stream()
                .filter(commit -> commit.cause() instanceof Cause.Client by
                        && clients.contains(by.request().client()))
                .flatMap(commit -> commit.result().stream())
                .flatMap(result -> result instanceof Lease lease ? store.lease(lease.id()).stream() : Stream.empty())
                .map(Lease::id)
                .distinct()
                .toList();
    }

    List<Bytes> keysOf(long lease) {
        return store.keysOf(lease);
    }

    List<Event> changesOf(long revision) {
        return revision < FIRST_REVISION
                ? List.of()
                : revisions.get((int) (revision - FIRST_REVISION)).changes();
    }

    int size() {
        return commits.size();
    }

    Commit get(int index) {
        return commits.get(index);
    }

    Optional<RequestError> refusalOf(Commit commit) {
        return Optional.ofNullable(refusals.get(commit.index()));
    }

    /**
     * Discards all commits after the given revision. If that revision falls inside an earlier {@link #bump}, the whole
     * bump is kept, because a real bump is atomic.
     */
    void restore(long backup) {
        long revision = backup;
        while (revision < revision() && at(revision).containsKey(FILLER)) {
            revision++;
        }
        List<Commit> all = commits();
        clear();
        for (Commit commit : all) {
            if (commit.revision() <= revision) {
                apply(commit.time(), commit.cause(), commit.operation());
            } else {
                lost.add(commit);
            }
        }
    }

    /** Raises the revision above any that the cluster has ever reached, and compacts the history. */
    void bump() {
        long highest = lost.stream().mapToLong(Commit::revision).reduce(revision(), Math::max);
        while (revision() <= highest) {
            apply(scheduler.now(), new Cause.Others(), Put.of(FILLER, FILLER));
        }
        append(new Cause.Others(), new DeleteRange(FILLER, Bytes.EMPTY, false));
        append(new Cause.Others(), new Compaction(revision()));
    }

    Commit append(Cause cause, StoreRequest<?> operation) {
        Commit commit = apply(scheduler.now(), cause, operation);
        scheduler.trace().add("commit " + Descriptions.of(commit));
        return commit;
    }

    private Commit apply(Duration time, Cause cause, StoreRequest<?> operation) {
        Optional<Object> result = Optional.empty();
        try {
            result = Optional.of(operation.applyTo(store));
        } catch (RequestException refused) {
            refusals.put(size(), refused.error());
        }
        watches.publish();
        List<Event> events = changes.poll().map(WatchMessage::events).orElse(List.of());
        Commit commit = new Commit(size(), revision(), time, cause, operation, result, events);
        commits.add(commit);
        if (!events.isEmpty()) {
            revisions.add(commit);
        }
        if (result.isPresent() && operation instanceof Compaction compaction) {
            compacted = compaction.revision();
        }

        return commit;
    }
}
