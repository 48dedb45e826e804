package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests v3 leases against real etcd. A test fails if it leaks a lease. */
@Tag("real-etcd")
@SuppressWarnings("try") // Some tests deliberately close a resource inside its try block.
class LeasesOnRealEtcdTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    private EtcdClient client;
    private Leases leases;
    private Kv kv;

    @BeforeEach
    void connect() {
        client = SERVER.client();
        leases = client.leases();
        kv = client.kv();
    }

    @Test
    @Tag("real-time")
    void lease_outlivesItsTtl() {
        try (Lease lease = leases.grant(Duration.ofMillis(1))) {
            assertThat(lease.ttl()).isEqualTo(Duration.ofSeconds(2)); // This is etcd's minimum TTL.
            kv.put(Put.of("kept", "1").withLease(lease));
            long begin = System.nanoTime();
            await().until(() ->
                    System.nanoTime() - begin > Duration.ofSeconds(4).toNanos());
            assertThat(lease.isAlive()).isTrue();
            assertThat(kv.get("kept").map(KeyValue::leaseId)).contains(lease.id());
            lease.close();
            assertThat(lease.isAlive()).isFalse();
            assertThat(kv.get("kept")).isEmpty();
        }
    }

    @Test
    void close_deletesTheKeysOfTheLease() {
        try (Lease lease = leases.grant(TTL)) {
            kv.put(Put.of("held", "1").withLease(lease));
            assertThat(kv.get("held").map(KeyValue::leaseId)).contains(lease.id());

            lease.close();

            assertThat(lease.isAlive()).isFalse();
            assertThat(kv.get("held")).isEmpty();
        }
    }

    @Test
    void operationsById_needALeaseThatExists() {
        long id = leases.grantOnce(TTL);
        kv.put(Put.of("a", "1").withLease(id));
        leases.renew(id);
        assertThat(leases.timeToLive(id).granted()).isEqualTo(TTL);
        assertThat(leases.timeToLive(id).keys()).containsExactly(Bytes.utf8("a"));
        try (Lease adopted = leases.keepAlive(id)) {
            assertThat(leases.list()).containsExactly(id);
            assertThat(adopted.ttl()).isEqualTo(TTL);
        }
        assertMissing(() -> leases.renew(id));
        assertMissing(() -> leases.revoke(id));
        assertMissing(() -> leases.timeToLive(id));
        assertMissing(() -> leases.times(id));
        assertMissing(() -> leases.keepAlive(id).close());
    }

    private static void assertMissing(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.LEASE_NOT_FOUND));
    }

    @Test
    void leaseRevokedByAnother_isReportedAsLost() throws InterruptedException {
        try (Lease lease = leases.grant(V3Clients.SHORT_TTL)) {
            CountDownLatch lost = new CountDownLatch(2);
            lease.onLost(lost::countDown);
            leases.revoke(lease.id());
            lease.onLost(lost::countDown);
            assertThat(lost.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(lease.isAlive()).isFalse();
        }
    }

    @Test
    @Tag("real-time")
    void timedKey_isDeletedAfterItsTtl() {
        kv.put(Put.of("timed", "1").withTtl(Duration.ofSeconds(2)));
        assertThat(kv.get("timed")).isPresent();
        await().until(() -> kv.get("timed").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timedKeys_thatAreNotWritten_leaveNoLease(boolean isAsync) {
        kv.put("taken", "1");
        Put taken = Put.of("taken", "2").withTtl(TTL);
        Txn txn = Txn.when(Condition.exists("taken"))
                .then(Put.of("b", "1").withTtl(TTL))
                .otherwise(taken);
        if (isAsync) {
            assertThat(client.async().kv().putIfAbsent(taken).join()).isFalse();
            client.async().kv().commit(txn).join();
        } else {
            assertThat(kv.putIfAbsent(taken)).isFalse();
            assertThat(kv.commit(txn).succeeded()).isTrue();
        }
        long used = kv.get("b").orElseThrow().leaseId();
        await().until(() -> leases.list(), List.of(used)::equals);
        kv.transact(tx -> tx.get("taken").isPresent() ? tx.put(Put.of("b", "2").withTtl(TTL)) : tx);
        assertThat(kv.get("b").orElseThrow().leaseId()).isNotIn(0L, used);
        leases.list().forEach(leases::revoke);
    }

    @Test
    void registration_isWrittenAgainAfterALoss() {
        EtcdClient team = client.withNamespace("team/");
        try (Registration me = team.leases().register(Put.of("web", "1"), TTL)) {
            me.update("2");
            KeyValue first = kv.get("team/web").orElseThrow();
            assertThat(first.value()).isEqualTo("2");
            leases.revoke(first.leaseId());
            await().until(() -> kv.get("team/web").map(KeyValue::value), java.util.Optional.of("2")::equals);
            me.close();
            assertThat(kv.get("team/web")).isEmpty();
        }
    }

    @Test
    void mirror_canWaitForARegistration() {
        try (Mirror web = kv.mirror(KeyRange.prefix("web/"));
                Registration me = leases.register(Put.of("web/1", "starting"), TTL)) {
            web.await(me.position());
            assertThat(web.get("web/1").map(KeyValue::value)).contains("starting");
            me.update("ready");
            web.await(me.position());
            assertThat(web.get("web/1").map(KeyValue::value)).contains("ready");
        }
    }

    @Test
    void longestTtl_isReportedExactly() {
        Duration centuries = Duration.ofDays(100_000);
        try (Lease lease = leases.grant(centuries)) {
            assertThat(lease.ttl()).isEqualTo(centuries);
            assertThat(lease.isAlive()).isTrue();
            assertThat(leases.times(lease.id()).granted()).isEqualTo(centuries);
        }
    }

    @Test
    void refusedRegistration_leavesNoLease() {
        assertThatThrownBy(() -> leases.register(Put.of("a", Bytes.of(new byte[1_700_000])), TTL)
                        .close())
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE));
        await().until(() -> leases.list(), List::isEmpty);
    }

    @Test
    void closingTheClient_endsItsLeases() {
        CompletableFuture<Lease> other = client.async().leases().grant(TTL);
        Registration me = leases.register(Put.of("me", "1"), TTL);
        assertThat(leases.list()).contains(other.join().id()).hasSize(2);
        client.close();
        me.close();
        other.join().close();
        assertThat(other.join().isAlive()).isFalse();
        try (EtcdClient next = SERVER.newClient()) {
            assertThat(next.kv().get("me")).isEmpty();
            assertThat(next.leases().list()).isEmpty();
        }
    }
}
