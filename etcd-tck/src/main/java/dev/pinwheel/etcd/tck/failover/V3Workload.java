package dev.pinwheel.etcd.tck.failover;

import static dev.pinwheel.etcd.tck.failover.Invariants.check;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.failover.Step.Operation;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Calls, watches and leases of the v3 API. The stored keys show their effects.
 *
 * <p>No check depends on the speed of the machine. The client's short timeouts only decide which calls fail.
 */
final class V3Workload implements Workload {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(200);
    private static final Duration DEADLINE = Duration.ofMillis(700);
    private static final Duration TTL = Duration.ofHours(1); // No lease expires during a test.
    private static final KeyRange KEYS = KeyRange.prefix("/");

    private final EmbeddedEtcd cluster;
    private final TransportFactory factory;
    private final Timeouts timeouts;
    private final Map<Call, Long> preparedLeases = new HashMap<>();
    private final Get.Result start;
    private final EtcdClient client;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final Map<Call, Lease> keptLeases = new ConcurrentHashMap<>();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>(); // The revision of each successful put.
    private volatile String latestKey = "/none";

    /** Creates the keys and leases that the calls need. The seed decides the order of the client's endpoints. */
    V3Workload(EmbeddedEtcd cluster, TransportFactory factory, Timeouts timeouts, List<Call> calls, long seed) {
        this.cluster = cluster;
        this.factory = factory;
        this.timeouts = timeouts;
        try (EtcdClient preparing = patientClient()) {
            for (Call call : calls) {
                if (call.operation() == Operation.RENEW || deletes(call)) {
                    long lease = preparing.leases().grantOnce(TTL);
                    preparing.kv().put(Put.of(call.ownKey(), call.value()).withLease(lease));
                    preparedLeases.put(call, lease);
                }
            }
            this.start = preparing.kv().get(Get.range(KEYS));
        }
        this.client = builder()
                .responseTimeout(RESPONSE_TIMEOUT)
                .deadline(DEADLINE)
                .random(new SplittableRandom(seed))
                .build();
    }

    private EtcdClient.Builder builder() {
        return EtcdClient.builder().endpoints(cluster.endpoints()).transport(factory);
    }

    private EtcdClient patientClient() {
        return builder()
                .deadline(timeouts.longTimeout())
                .responseTimeout(Duration.ZERO)
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO)
                .build();
    }

    private static boolean deletes(Call call) {
        return call.operation() == Operation.DELETE || call.operation() == Operation.REVOKE;
    }

    @Override
    public void send(Call call) {
        Kv kv = client.kv();
        Put put = Put.of(call.ownKey(), call.value());
        switch (call.operation()) {
            case GET -> readLatestKey(call);
            case SET -> acknowledge(call, kv.put(put));
            case SET_EXACTLY_ONCE -> acknowledge(call, kv.exactlyOnce().put(put));
            case CREATE ->
                check(
                        kv.putIfAbsent(put),
                        "expected putIfAbsent to return true for a key that no other call wrote, but it returned false",
                        call);
            case DELETE ->
                check(
                        kv.delete(call.ownKey()),
                        "expected delete to return true for a key that no other call deleted, but it returned false",
                        call);
            case WATCH -> watch();
            case SET_WITH_LEASE -> {
                Lease lease = client.leases().grant(TTL);
                keptLeases.put(call, lease);
                acknowledge(call, kv.put(put.withLease(lease)));
            }
            case RENEW -> client.leases().renew(requireNonNull(preparedLeases.get(call)));
            case REVOKE -> client.leases().revoke(requireNonNull(preparedLeases.get(call)));
            default -> throw new IllegalArgumentException(call + " needs the v2 API");
        }
    }

    private void acknowledge(Call call, Put.Result result) {
        acknowledged.put(call.ownKey(), result.header().revision());
        latestKey = call.ownKey();
    }

    private void readLatestKey(Call call) {
        String key = latestKey;
        Optional<Long> read = client.kv().get(key).map(KeyValue::modRevision);
        check(
                read.equals(Optional.ofNullable(acknowledged.get(key))),
                "expected a read to see the last successful put, but it did not for the key " + key,
                call);
    }

    private void watch() {
        watchers.add(client.kv().watch(KEYS, WatchOptions.after(start.header().revision())));
    }

    @Override
    public void checkEffects(List<CallResult> results) throws InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        // A call that has timed out can still be applied, so all checks look at the revision of one last put.
        long end = retry(() -> client.kv()
                .put("/end-" + attempts.incrementAndGet(), "")
                .header()
                .revision());
        Map<String, KeyValue> stored;
        try (EtcdClient reading = patientClient()) {
            stored = byKey(retry(() -> reading.kv().get(Get.range(KEYS).atRevision(end))));
        }
        for (CallResult result : results) {
            checkEffect(result, Optional.ofNullable(stored.get(result.call().ownKey())));
        }
        for (Watcher watcher : watchers) {
            Map<String, KeyValue> watched = replay(watcher, end);
            check(
                    watched.equals(stored),
                    "expected a watch to deliver every change, but its events do not add up to the stored data",
                    "keys according to the watch: " + watched.keySet() + ", stored keys: " + stored.keySet());
        }
    }

    private void checkEffect(CallResult result, Optional<KeyValue> stored) {
        Call call = result.call();
        if (deletes(call)) {
            Invariants.checkOutcome(result, stored.isEmpty() ? 1 : 0);
        } else if (call.operation().isWrite()) {
            Invariants.checkOutcome(result, stored.map(KeyValue::version).orElse(0L));
        } else if (call.operation() == Operation.RENEW) {
            boolean isRefused =
                    result.failure().filter(RefusedException.class::isInstance).isPresent();
            check(
                    stored.isPresent() && !isRefused,
                    "expected the lease to last for the whole test, but it ended early",
                    result);
        }
        Long revision = acknowledged.get(call.ownKey());
        check(
                revision == null || stored.map(KeyValue::modRevision).equals(Optional.of(revision)),
                "expected a put to return the revision that its key was stored at, but it returned another",
                result);
        Lease lease = keptLeases.get(call);
        if (lease != null) {
            check(
                    lease.isAlive(),
                    "expected the client to keep the lease alive, but it reported the lease as lost",
                    result);
            check(
                    stored.stream().allMatch(key -> key.leaseId() == lease.id()),
                    "expected the key to have the lease that it was written with, but it has another",
                    result);
        }
    }

    /** Applies a watch's events to the initial keys. Each revision in this test changes at most one key. */
    private Map<String, KeyValue> replay(Watcher watcher, long end) {
        Map<String, KeyValue> keys = byKey(start);
        long revision = start.header().revision();
        while (revision < end) {
            WatchEvent event = watcher.next(timeouts.longTimeout())
                    .orElseThrow(() -> new AssertionError(
                            "expected a watch to deliver every change, but it stalled before revision " + end));
            long previous = revision;
            switch (event) {
                case WatchEvent.Put put -> {
                    keys.put(put.entry().key(), put.entry());
                    revision = put.entry().modRevision();
                }
                case WatchEvent.Delete delete -> {
                    keys.remove(delete.keyBytes().utf8());
                    revision = delete.revision();
                }
                case WatchEvent.Snapshot _ -> {} // Fails the check below.
            }
            check(
                    revision > previous,
                    "expected a watch to deliver increasing revisions, but it repeated or reordered an event",
                    event);
        }
        return keys;
    }

    private static Map<String, KeyValue> byKey(Get.Result read) {
        Map<String, KeyValue> keys = new TreeMap<>();
        read.entries().forEach(entry -> keys.put(entry.key(), entry));
        return keys;
    }

    /** Repeats a call until the cluster and the client have recovered. */
    private <T> T retry(Supplier<T> call) throws InterruptedException {
        long started = System.nanoTime();
        while (true) {
            try {
                return call.get();
            } catch (EtcdException failure) {
                if (System.nanoTime() - started > timeouts.longTimeout().toNanos()) {
                    throw new AssertionError(
                            "expected the client to recover after the faults ended, but its calls kept failing",
                            failure);
                }
                timeouts.pause(Duration.ofMillis(20));
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
