package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Change;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Entry;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the {@link StoreHistory} for one run. etcd does not report who made a change, so this class matches each
 * revision to a request. It prefers a request whose response carries that revision, and falls back to the latest
 * unanswered request that would make the same changes.
 */
final class StoreHistoryBuilder {
    /** The maximum gap between observing that a lease is gone and observing that its keys were deleted. */
    private static final Duration CLOSE = Duration.ofSeconds(1);

    private final StoreRecorder storeRecorder;
    private final String prefix;
    private final List<SentRequest> requests;
    private final RunStatistics statistics;
    private final Set<SentRequest> applied = new HashSet<>();
    private final SortedMap<Bytes, KeyValue> keys = new TreeMap<>();
    private final Map<Long, Entry> leaseEnds = new HashMap<>();

    StoreHistoryBuilder(Traffic traffic, String prefix) {
        this.storeRecorder = traffic.cluster.storeRecorder;
        this.prefix = prefix;
        this.requests = traffic.requests();
        this.statistics = traffic.statistics;
    }

    StoreHistory storeHistory(long compacted) {
        List<Entry> entries = new ArrayList<>();
        List<StoreHistory.GuardDeletion> guardDeletions = new ArrayList<>();
        storeRecorder.changes(prefix).forEach((revision, changes) -> {
            changes.stream()
                    .filter(change -> change.isDeletion() && name(change).startsWith(StoreHistory.GUARDS))
                    .flatMap(change -> Stream.ofNullable(keys.get(change.key())))
                    .forEach(key -> guardDeletions.add(new StoreHistory.GuardDeletion(key.lease(), revision)));
            Entry entry = entry(revision, changes);
            if (!entry.changes().isEmpty()) {
                entries.add(entry);
            }
            changes.forEach(change -> keys.compute(change.key(), (_, _) -> change.isDeletion() ? null : change));
        });
        requests.stream()
                .filter(SentRequest::isGrant)
                .map(SentRequest::lease)
                .filter(lease -> !leaseEnds.containsKey(lease))
                .forEach(this::endWithoutKeys);
        StoreHistory storeHistory = new StoreHistory(entries, leaseEnds, compacted);
        storeHistory.guardDeletions.addAll(guardDeletions);
        return storeHistory;
    }

    private Entry entry(long revision, List<KeyValue> stored) {
        Duration time = storeRecorder.timeOf(revision);
        List<Change> changes = stored.stream()
                .map(key -> new Change(
                        revision,
                        name(key),
                        Optional.of(key).filter(put -> !put.isDeletion()).map(this::convert),
                        Optional.ofNullable(keys.get(key.key())).map(this::convert)))
                .filter(change -> !change.key().startsWith(StoreHistory.GUARDS))
                .toList();
        long lease = leaseWithOnly(stored);
        Optional<SentRequest> cause = requests.stream()
                .filter(request -> !applied.contains(request) && hasLeft(request, time))
                .filter(request -> request.response().isEmpty() || request.hasMade(revision))
                .filter(request -> Effects.explain(request, keys, stored))
                .max(Comparator.comparing(
                                (SentRequest request) -> request.response().isPresent())
                        .thenComparing(request -> request.response().isPresent() && !request.revokes(lease))
                        .thenComparing(request -> request.departure().orElseThrow()))
                .filter(request -> request.response().isPresent() || !isRatherExpiry(request, lease, time));
        if (cause.isEmpty() && lease == 0) {
            throw new AssertionError("no request explains revision " + revision + ": " + stored);
        }
        cause.ifPresent(applied::add);
        Entry entry = cause.map(request -> by(request, lease, revision, time, changes))
                .orElseGet(() -> expiry(lease, revision, time, changes));
        if (cause.map(request -> request.revokes(lease)).orElse(true)) {
            leaseEnds.putIfAbsent(lease, entry);
        }
        return entry;
    }

    /** Returns the lease whose expiry or revocation would cause exactly these changes, or 0 if there is none. */
    private long leaseWithOnly(List<KeyValue> changes) {
        if (!changes.stream().allMatch(KeyValue::isDeletion)) {
            return 0;
        }
        long lease = keys.get(changes.get(0).key()).lease();
        Set<Bytes> attached = keys.values().stream()
                .filter(key -> key.lease() == lease)
                .map(KeyValue::key)
                .collect(Collectors.toSet());
        return attached.equals(changes.stream().map(KeyValue::key).collect(Collectors.toSet())) ? lease : 0;
    }

    /**
     * Returns whether lease expiry explains a deletion better than the unanswered request does. If the request is old
     * and the lease just ended, the request was probably lost.
     */
    private boolean isRatherExpiry(SentRequest request, long lease, Duration time) {
        return !request.revokes(lease)
                && hasLeft(request, time.minus(CLOSE))
                && storeRecorder
                        .endOf(lease)
                        .filter(end -> end.compareTo(time.plus(CLOSE)) < 0)
                        .isPresent();
    }

    private void endWithoutKeys(long lease) {
        List<SentRequest> revocations =
                requests.stream().filter(request -> request.revokes(lease)).toList();
        Stream<Duration> answers = revocations.stream()
                .flatMap(request -> request.response().stream())
                .map(SentRequest.Response::time);
        Stream.concat(answers, storeRecorder.endOf(lease).stream())
                .min(Comparator.naturalOrder())
                .map(time -> revocations.stream()
                        .filter(request -> hasLeft(request, time))
                        .max(Comparator.comparing(request -> request.response().isPresent()))
                        .map(request -> by(request, lease, 0, time, List.of()))
                        .orElseGet(() -> expiry(lease, 0, time, List.of())))
                .ifPresent(entry -> leaseEnds.put(lease, entry));
    }

    private static Entry by(SentRequest request, long lease, long revision, Duration time, List<Change> changes) {
        Origin origin =
                request.client.isEmpty() ? Origin.OTHERS : request.revokes(lease) ? Origin.REVOCATION : Origin.WRITE;
        return new Entry(revision, time, origin, request.client, request.sentAt, changes);
    }

    /**
     * Creates the entry for a lease expiry. An expiry before the confirmed TTL is recorded as an external revocation,
     * because the client could not have predicted it.
     */
    private Entry expiry(long lease, long revision, Duration time, List<Change> changes) {
        boolean isEarly =
                requests.stream().anyMatch(request -> hasLeft(request, time) && request.guaranteesLeaseAt(lease, time));
        statistics.add("expiries", isEarly ? "before the TTL that etcd had confirmed" : "when due");
        return new Entry(revision, time, isEarly ? Origin.OTHERS : Origin.EXPIRY, "", time, changes);
    }

    private static boolean hasLeft(SentRequest request, Duration time) {
        return request.departure().filter(left -> left.compareTo(time) <= 0).isPresent();
    }

    private String name(KeyValue key) {
        return key.key().toString().substring(prefix.length());
    }

    private dev.pinwheel.etcd.v3.kv.KeyValue convert(KeyValue key) {
        return new dev.pinwheel.etcd.v3.kv.KeyValue(
                dev.pinwheel.etcd.Bytes.utf8(name(key)),
                dev.pinwheel.etcd.Bytes.of(key.value().toByteArray()),
                key.createRevision(),
                key.modRevision(),
                key.version(),
                key.lease());
    }
}
