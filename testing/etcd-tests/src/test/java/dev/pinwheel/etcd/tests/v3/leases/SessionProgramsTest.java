package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.ExclusiveKey;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lease.Session.State;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests realistic uses of sessions, exclusive keys and detached leases. */
@Tag("real-etcd")
@Tag("more-etcd")
class SessionProgramsTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    /** Models an RPC service registry, in which a process exports many services and can withdraw them individually. */
    private record Registry(Session session, String address, Map<String, Registration> exported) {

        void export(String service) {
            exported.computeIfAbsent(service, name -> session.register(Put.of(name + "/" + address, "up")));
        }

        void withdraw(String service) {
            Optional.ofNullable(exported.remove(service)).ifPresent(Registration::close);
        }
    }

    /** Models a message broker that owns a topic for as long as it holds the topic's exclusive key. */
    private record Broker(EtcdClient etcd, Session session, String name, Map<String, ExclusiveKey> topics) {

        boolean own(String topic) {
            Optional<ExclusiveKey> claimed = session.tryClaim(Put.of("owners/" + topic, name), Duration.ZERO);
            claimed.ifPresent(key -> {
                topics.put(topic, key);
                key.onLost(() -> topics.remove(topic, key));
            });
            return claimed.isPresent();
        }
    }

    @Test
    void registry_afterLostLease_hasTheServicesThatWereNotWithdrawn() {
        EtcdClient etcd = SERVER.client().withNamespace("registry/");
        try (Session session = etcd.leases().openSession(TTL)) {
            Registry registry = new Registry(session, "10.0.0.7", new ConcurrentHashMap<>());
            List.of("billing", "orders", "search").forEach(registry::export);
            registry.withdraw("orders");
            assertThat(keys(etcd)).containsExactly("billing/10.0.0.7", "search/10.0.0.7");

            etcd.leases().revoke(leaseOf(etcd, "billing/10.0.0.7"));

            await().until(() -> keys(etcd), List.of("billing/10.0.0.7", "search/10.0.0.7")::equals);
            assertThat(etcd.leases().list()).hasSize(1);
        }
        assertThat(keys(etcd)).isEmpty();
    }

    @Test
    void scheduler_pausesWhileItsSessionIsLost_andIsListedAgain() {
        EtcdClient etcd = SERVER.client().withNamespace("scheduler/");
        List<String> work = new CopyOnWriteArrayList<>();
        try (Session session = etcd.leases().openSession(TTL)) {
            session.register(Put.of("masters/7", "load 0")).update("load 3");
            session.onState(state -> work.add(
                    state == State.ALIVE
                            ? "run with "
                                    + etcd.kv()
                                            .get("masters/7")
                                            .map(KeyValue::value)
                                            .orElse("no key")
                            : "pause"));
            await().until(() -> work.size() == 1);

            etcd.leases().revoke(leaseOf(etcd, "masters/7"));

            await().until(() -> work.size() == 3);
            assertThat(work).containsExactly("run with load 3", "pause", "run with load 3");
        }
    }

    @Test
    void storageNode_afterCrash_waitsForItsOldKey_butRefusesATwin() {
        EtcdClient etcd = SERVER.client().withNamespace("storage/");
        Put me = Put.of("nodes/7", "10.0.0.7:3181");
        long crashed = etcd.kv().put(me.withTtl(TTL)).position().revision();

        try (Session session = etcd.leases().openSession(TTL);
                ExclusiveKey key = claimAfterTheOldLease(etcd, session, me);
                Session twin = etcd.leases().openSession(TTL)) {
            assertThat(key.fencingToken()).isGreaterThan(crashed);
            assertThat(twin.tryClaim(me, Duration.ofMillis(50))).isEmpty();
            key.update("10.0.0.7:3181 read-only");
            assertThat(etcd.kv().get("nodes/7").orElseThrow().createRevision()).isEqualTo(key.fencingToken());
        }
    }

    @Test
    void broker_thatHasLostItsSession_leavesItsTopicToAnother() {
        EtcdClient etcd = SERVER.client().withNamespace("brokers/");
        try (Session one = etcd.leases().openSession(TTL);
                Session other = etcd.leases().openSession(TTL)) {
            Broker first = new Broker(etcd, one, "first", new ConcurrentHashMap<>());
            Broker second = new Broker(etcd, other, "second", new ConcurrentHashMap<>());
            assertThat(first.own("news")).isTrue();
            assertThat(first.own("news")).isFalse();
            assertThat(second.own("news")).isFalse();
            ExclusiveKey old = first.topics().get("news");
            long token = old.fencingToken();

            etcd.leases().revoke(leaseOf(etcd, "owners/news"));

            await().until(() -> first.topics().isEmpty() && first.own("sports"));
            assertThat(second.own("news")).isTrue();
            assertThat(second.topics().get("news").fencingToken()).isGreaterThan(token);
            assertThatThrownBy(() -> etcd.kv().guardedBy(old).put("offsets/news", "7"))
                    .isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void server_thatRestarts_keepsItsKeyWithoutAGap() {
        EtcdClient etcd = SERVER.client();
        long stored;
        try (EtcdClient old = SERVER.newClient();
                Lease lease = old.leases().grant(TTL)) {
            old.kv().put(Put.of("restarting", "up").withLease(lease));
            stored = lease.id();
            assertThat(lease.detach()).isTrue();
            assertThat(lease.isAlive()).isFalse();
            assertThat(old.clientStats().leases()).isZero();
        }
        try (Lease lease = etcd.leases().keepAlive(stored)) {
            assertThat(leaseOf(etcd, "restarting")).isEqualTo(lease.id());
        }
        assertThat(etcd.kv().get("restarting")).isEmpty();
    }

    @Test
    @Tag("real-time")
    void job_thatHasEnded_leavesItsStatusUntilTheLeaseExpires() {
        EtcdClient etcd = SERVER.client();
        try (Lease lease = etcd.leases().grant(Duration.ofSeconds(3))) {
            etcd.kv().put(Put.of("job", "done").withLease(lease));
            assertThat(lease.detach()).isTrue();
            assertThat(lease.detach()).isFalse();
        }
        assertThat(etcd.kv().get("job")).isPresent();
        await().until(() -> etcd.kv().get("job").isEmpty());
    }

    /** Starts claiming the key, and then revokes the previous owner's lease to simulate its expiry. */
    private static ExclusiveKey claimAfterTheOldLease(EtcdClient etcd, Session session, Put me) {
        long old = leaseOf(etcd, "nodes/7");
        CompletableFuture<Optional<ExclusiveKey>> claim = etcd.async().call(_ -> session.tryClaim(me, TTL));
        await().during(Duration.ofMillis(200)).until(() -> !claim.isDone());
        etcd.leases().revoke(old);
        return claim.join().orElseThrow();
    }

    private static List<String> keys(EtcdClient etcd) {
        return etcd.kv().get(Get.range(KeyRange.all())).entries().stream()
                .map(KeyValue::key)
                .toList();
    }

    private static long leaseOf(EtcdClient etcd, String key) {
        return etcd.kv().get(key).orElseThrow().leaseId();
    }
}
