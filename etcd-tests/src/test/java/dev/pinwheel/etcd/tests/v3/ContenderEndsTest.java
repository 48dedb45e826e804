package dev.pinwheel.etcd.tests.v3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wait for a lock ends in time, and leaves nothing behind (L5). */
@SuppressWarnings("try") // The lock is only held.
class ContenderEndsTest {
    private static final Requests GRANT = Requests.path("/etcdserverpb.Lease/LeaseGrant");
    private static final Requests REVOKE = Requests.path("/etcdserverpb.Lease/LeaseRevoke");

    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final EtcdClient other = builder().build();
    private final EtcdClient client = builder().deadline(Duration.ofSeconds(40)).build();

    @AfterEach
    void close() {
        etcd.faults().clear();
        client.close();
        other.close();
        etcd.close();
    }

    @Test
    void close_rightAfterACancellation_removesTheKeys() {
        try (EtcdClient patient = patient();
                Lock lock = other.locks().acquire("a")) {
            // More than the client revokes at a time.
            List<CompletableFuture<Lock>> waiting = Stream.generate(
                            () -> patient.async().locks().acquire("a"))
                    .limit(20)
                    .toList();
            await().until(() -> keys() == 21);
            etcd.faults().next(16).matching(REVOKE).inject(Fault.stallBeforeHead());
            waiting.subList(0, 16).forEach(contender -> contender.cancel(true));
            await().until(() -> etcd.journal().entries(REVOKE).size() == 16);
            waiting.forEach(contender -> contender.cancel(true));
            patient.close();
            assertThat(keys()).isEqualTo(1);
            assertThat(other.leases().list()).hasSize(1);
        }
    }

    @Test
    void close_duringTheGrant_leavesNoJobWithoutItsLock() {
        client.locks().withTtl(Duration.ofMinutes(1)).acquire("warm").close(); // No later lock gets this lease.
        etcd.faults().next(1).matching(GRANT).inject(Fault.delay(Duration.ofMillis(500)));
        etcd.faults().always().matching(REVOKE).inject(Fault.stallBeforeHead());
        CountDownLatch endOfTest = new CountDownLatch(1);
        FutureTask<Boolean> caller =
                new FutureTask<>(() -> client.locks().whileHeld("a", lock -> endOfTest.await(1, TimeUnit.MINUTES)));
        CompletableFuture<Void> ended = CompletableFuture.runAsync(caller);
        try {
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> etcd.journal().entries(GRANT).size() == 2);
            client.close();
            assertThat(ended).succeedsWithin(Duration.ofSeconds(10));
            assertThatThrownBy(caller::get).hasMessageContaining("closed");
        } finally {
            endOfTest.countDown();
        }
    }

    @Test
    void tryAcquire_withALongerResponseTimeout_waitsForASlowMember() {
        try (EtcdClient patient = patient()) {
            patient.kv().put("warm", "1");
            etcd.faults().next(1).matching(GRANT).inject(Fault.delay(Duration.ofMillis(2_300)));
            try (Lock lock = patient.locks().tryAcquire("a", Duration.ZERO).orElseThrow()) {
                assertThat(lock.isHeld()).isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, KV/Range", "100, Lease/LeaseGrant", "100, KV/Txn"})
    void tryAcquire_withASilentMember_failsInTime(long millis, String request) {
        client.kv().put("warm", "1");
        etcd.faults()
                .next(1)
                .matching(Requests.path("/etcdserverpb." + request))
                .inject(Fault.stallAfterApplying());
        long begin = System.nanoTime();
        assertThatThrownBy(() -> client.locks().tryAcquire("a", Duration.ofMillis(millis)))
                .isInstanceOfAny(DeadlineExceededException.class, ClusterException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));
        await().until(() -> keys() == 0);
    }

    @Test
    void tryAcquire_whoseKeyCannotBeRemoved_returnsInTime() {
        try (Lock lock = other.locks().acquire("a")) {
            etcd.faults().next(1).matching(REVOKE).inject(Fault.stallBeforeHead());
            long begin = System.nanoTime();
            assertThat(client.locks().tryAcquire("a", Duration.ofMillis(100))).isEmpty();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));
            await().until(() -> keys() == 1);
        }
    }

    @Test
    void tryAcquire_ofANewClient_waitsForTheFirstResponse() {
        etcd.faults().next(1).inject(Fault.delay(Duration.ofMillis(2_300)));
        try (Lock lock = client.locks().tryAcquire("a", Duration.ZERO).orElseThrow()) {
            assertThat(lock.isHeld()).isTrue();
        }
    }

    private EtcdClient.Builder builder() {
        return V3Clients.builder().endpoints(etcd.endpoints());
    }

    private EtcdClient patient() {
        return builder()
                .deadline(Duration.ofSeconds(40))
                .responseTimeout(Duration.ofSeconds(30))
                .build();
    }

    private long keys() {
        return other.kv().get(Get.prefix("a/").countOnly()).count();
    }
}
