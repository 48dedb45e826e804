package dev.pinwheel.etcd.tests.operations;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.CallObserver.Result;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Scan;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks that a {@link CallObserver} sees each API call exactly once, however the call ends (O1, O2). */
@Isolated("one test reads the log of all clients")
class CallObserverTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final String SECRET = "s3cret";

    private final List<String> started = new CopyOnWriteArrayList<>();
    private final List<Result> ended = new CopyOnWriteArrayList<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Set<String> descriptions = ConcurrentHashMap.newKeySet();
    private final CallObserver observer = call -> {
        started.add(call.operation());
        descriptions.add(call.description());
        threads.add(Thread.currentThread());
        return ended::add;
    };
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
    private final EtcdClient etcd = builder().observer(observer).build();

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    @Test
    void callsOnKeys_areOneObservationEach() {
        Put timed = Put.of("a", SECRET).withTtl(TTL);
        for (Kv kv : List.of(
                etcd.kv(), etcd.kv().exactlyOnce(), etcd.kv().exactlyOnce().joined())) {
            once("KV/Put", () -> kv.put("a", SECRET));
            once("KV/Put", () -> kv.put(timed));
            KeyValue read = once("KV/Range", () -> kv.get("a")).orElseThrow();
            once("KV/Txn", () -> kv.putIfUnchanged(read, SECRET));
            once("KV/Txn", () -> kv.putIfAbsent(timed));
            once("KV/Txn", () -> kv.commit(Txn.when().then(timed)));
            once(
                    "KV/Transact",
                    () -> kv.transact(
                            txn -> txn.put("b", txn.get("a").orElseThrow().value())));
            once("KV/DeleteRange", () -> kv.delete("a"));
        }
        for (AsyncKv kv :
                List.of(etcd.async().kv(), etcd.async().kv().exactlyOnce().joined())) {
            once("KV/Put", () -> kv.put(timed).join());
            once("KV/Range", () -> kv.get("a").join());
            once("KV/Txn", () -> kv.putIfAbsent(timed).join());
            once("KV/DeleteRange", () -> kv.delete("a").join());
        }
    }

    @Test
    void manyKeys_areOneWriteAndOneReadForEachPage() {
        etcd.kv()
                .putAll(IntStream.range(0, 300)
                        .mapToObj(i -> Put.of("k" + i, "v"))
                        .toList());
        assertObserved("KV/PutAll");

        Scan scan = once("KV/Scan", () -> etcd.kv().scan(Get.prefix("k")));
        assertThat(once("KV/ScanPage", () -> scan.stream().count())).isEqualTo(300);
    }

    @Test
    void resources_areOneObservationEachAndWatchesNone() {
        once("Lease/Grant", () -> etcd.leases().grant(TTL)).close();
        once("Lease/Grant", () -> etcd.async().leases().grant(TTL).join()).close();
        try (var key = once("Lease/Register", () -> etcd.leases().register(Put.of("a", SECRET), TTL))) {
            key.update(SECRET);
            assertObserved("Lease/Update");
        }
        once("Lock/Acquire", () -> etcd.async().locks().acquire("x").join()).close();
        once("Lock/Acquire", () -> etcd.locks().tryAcquire("x", Duration.ZERO))
                .orElseThrow()
                .close();
        try (var leader = once("Election/Campaign", () -> etcd.elections().campaign("e", SECRET))) {
            leader.proclaim(SECRET);
            assertObserved("Election/Proclaim");
            once("Election/Leader", () -> etcd.elections().leader("e"));
        }
        etcd.kv().mirror(KeyRange.prefix("a")).close();
        etcd.health();

        assertThat(started).isEmpty();
    }

    @Test
    void administrationAndV2_areOneObservationEach() {
        once("Cluster/Leader", () -> etcd.members().leader());
        once("Cluster/MemberList", () -> etcd.members().list());
        once(
                "Maintenance/Status",
                () -> etcd.maintenance().status(etcd.endpoints().get(1)));
        etcd.auth().users().add("u", SECRET);
        assertObserved("Auth/UserAdd");
        try (EtcdV2Client v2 = Timeouts.steady(EtcdV2Client.builder())
                .endpoints(cluster.endpoints())
                .transport("okhttp")
                .observer(observer)
                .build()) {
            once("keys.set", () -> v2.keys().set("/a", SECRET, SetOptions.ttl(TTL)));
            once("keys.removeTtl", () -> v2.keys().removeTtl("/a"));
            v2.keys().watcher("/a").close();
            once("keys.get", () -> v2.async().keys().get("/a").join());
            once("users.add", () -> v2.auth().users().add("u", SECRET));
            once("stats.leader", () -> v2.stats().leader());
        }
    }

    @Test
    void everyEarlyEnd_endsTheObservationOnce() {
        cluster.members().forEach(EmbeddedMember::pause);
        AsyncKv kv = etcd.async().kv();

        CompletableFuture<?> cancelled = kv.get("a");
        assertThat(cancelled.cancel(true)).isTrue();
        assertThat(cancelled).isCancelled();
        assertFailed(CancellationException.class);

        kv.get("a").thenApply(Optional::isEmpty).cancel(true);
        await().until(() -> !ended.isEmpty());
        assertFailed(CallCancelledException.class);

        assertThatThrownBy(kv.get("a").orTimeout(1, TimeUnit.MILLISECONDS)::join)
                .hasCauseInstanceOf(TimeoutException.class);
        assertFailed(TimeoutException.class);

        assertThatThrownBy(() -> etcd.withDeadline(Duration.ofMillis(50)).kv().get("a"))
                .isInstanceOf(EtcdException.class);
        assertFailed(DeadlineExceededException.class);

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> etcd.kv().get("a")).isInstanceOf(EtcdException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertFailed(CallCancelledException.class);

        CompletableFuture<?> open = kv.get("a");
        etcd.close();
        assertThatThrownBy(open::join).hasCauseInstanceOf(EtcdException.class);
        assertFailed(CallCancelledException.class);

        assertThatIllegalStateException().isThrownBy(() -> kv.get("a").join());
        assertFailed(IllegalStateException.class);
    }

    @Test
    void cancellationWhileTheObservationEnds_losesNoLock() {
        CompletableFuture<CompletableFuture<Lock>> waiting = new CompletableFuture<>();
        try (EtcdClient other =
                builder().observer(_ -> _ -> waiting.join().cancel(true)).build()) {
            Lock first = etcd.locks().acquire("x");
            waiting.complete(other.async().locks().acquire("x"));
            first.close();

            try (Lock second = waiting.join().join()) {
                assertThat(second.isHeld()).isTrue();
            }
        }
    }

    @Test
    void brokenObservers_harmNeitherCallsNorOtherObservers() {
        EtcdClient.Builder builder = builder()
                .observer(_ -> {
                    throw new IllegalStateException("at the start");
                })
                .observer(observer)
                .observer(_ -> _ -> {
                    throw new LinkageError("at the end");
                });
        try (ClientLog log = new ClientLog();
                EtcdClient other = builder.build()) {
            once("KV/Put", () -> other.kv().put("a", "1"));
            assertThat(once("KV/Range", () -> other.async().kv().get("a").join()))
                    .isPresent();

            assertThat(log.lines()).singleElement().asString().startsWith("WARNING a CallObserver failed");
        }
    }

    private EtcdClient.Builder builder() {
        return Timeouts.steady(EtcdClient.builder())
                .endpoints(cluster.endpoints())
                .transport("jdk");
    }

    private <T> T once(String operation, Supplier<T> call) {
        T result = call.get();
        assertObserved(operation);
        return result;
    }

    private void assertObserved(String operation) {
        assertThat(started).containsExactly(operation);
        Result result = takeResult();
        assertThat(result.failure()).isEmpty();
        assertThat(result.endpoint()).as(operation).get().isIn(cluster.endpoints());
    }

    private void assertFailed(Class<?> type) {
        assertThat(takeResult().failure()).containsInstanceOf(type);
    }

    private Result takeResult() {
        assertThat(threads).containsExactly(Thread.currentThread());
        assertThat(descriptions).isNotEmpty().noneMatch(text -> text.contains(SECRET));
        assertThat(ended).hasSize(1).hasSameSizeAs(started);
        started.clear();
        return ended.remove(0);
    }
}
