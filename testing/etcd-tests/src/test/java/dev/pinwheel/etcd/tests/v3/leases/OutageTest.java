package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests leases and locks while the whole cluster is temporarily unreachable. */
class OutageTest {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration MIN_TTL = Duration.ofSeconds(2);

    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final EtcdClient client =
            V3Clients.builder().endpoints(etcd.endpoints()).build();

    @AfterEach
    void close() {
        client.close();
        etcd.close();
    }

    static Stream<Fault> outages() {
        return Stream.of(
                Fault.resetOnConnect(),
                Fault.status(14, "upstream connect error or disconnect/reset before headers"),
                Fault.answer(503, "no healthy upstream"));
    }

    /** Injects an outage that lasts longer than {@code MIN_TTL}, and checks that the futures keep waiting. */
    private void fail(Fault outage, CompletableFuture<?>... waiting) {
        etcd.faults().always().inject(outage);
        etcd.members().get(0).resetConnections();
        await().during(MIN_TTL.plusSeconds(1)).until(() -> Stream.of(waiting).noneMatch(CompletableFuture::isDone));
        etcd.faults().clear();
    }

    @ParameterizedTest
    @MethodSource("outages")
    @Tag("real-time")
    void contenders_goOnWaiting(Fault outage) {
        long holder = client.leases().grantOnce(Duration.ofMinutes(1));
        for (String queue : new String[] {"lock/", "election/"}) {
            client.kv().put(Put.of(queue + Long.toHexString(holder), "").withLease(holder));
        }
        CompletableFuture<Lock> lock = client.async().locks().withTtl(MIN_TTL).acquire("lock");
        CompletableFuture<Leadership> leadership =
                client.async().elections().withTtl(MIN_TTL).campaign("election", "me");
        await().until(() -> client.leases().list().size() == 3);
        fail(outage, lock, leadership);
        client.leases().revoke(holder);
        assertThat(lock.join().isHeld()).isTrue();
        assertThat(leadership.join().isHeld()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("outages")
    @Tag("slow")
    void grantsAndRegistrations_areRepeatedUntilTheDeadline(Fault outage) {
        client.kv().put("a", "1");
        etcd.faults().always().inject(outage);
        etcd.members().get(0).resetConnections();
        CompletableFuture<Lease> lease = client.async().leases().grant(TTL);
        CompletableFuture<Registration> me = client.async().leases().register(Put.of("me", "here"), TTL);
        assertThatThrownBy(() -> client.withDeadline(Duration.ofSeconds(1))
                        .leases()
                        .register(Put.of("late", "1"), TTL)
                        .close())
                .isInstanceOf(EtcdException.class);
        etcd.faults().clear();
        assertThat(lease.join().isAlive()).isTrue();
        me.join().update("there");
        assertThat(client.kv().get("me").map(KeyValue::value)).contains("there");
        assertThat(client.kv().get("late")).isEmpty();
    }

    @Test
    @Tag("slow")
    void closingTheClient_endsEachWait() {
        client.kv().put("a", "1");
        etcd.members().get(0).kill();
        EtcdClient patient = client.withDeadline(Duration.ofMinutes(10));
        List<CompletableFuture<?>> waiting = List.of(
                patient.async().locks().acquire("lock"),
                patient.async().leases().grant(TTL),
                patient.async().leases().register(Put.of("me", "here"), TTL));
        await().during(Duration.ofMillis(500)).until(() -> waiting.stream().noneMatch(CompletableFuture::isDone));
        client.close();
        await().until(() -> waiting.stream().allMatch(CompletableFuture::isCompletedExceptionally));
    }

    @Test
    void clusterThatHasNeverAnswered_isNotWaitedFor() {
        etcd.faults().always().inject(Fault.answer(503, "no healthy upstream"));
        CompletableFuture<Lock> lock = client.async().locks().acquire("lock");
        CompletableFuture<Lease> lease = client.async().leases().grant(TTL);
        await().until(() -> lock.isCompletedExceptionally() && lease.isDone());
    }
}
