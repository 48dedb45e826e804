package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that an unexpected exception inside a lease or lock operation fails the operation with that cause, and
 * releases its keys and leases.
 */
class BrokenLeaseStepsTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final Error cause = new OutOfMemoryError("of the test");
    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final BlockingQueue<Object> reports = new LinkedBlockingQueue<>();

    /** A random generator that throws whenever lease or lock code uses it to compute a retry delay. */
    private final RandomGenerator random = () -> {
        if (StackWalker.getInstance()
                .walk(frames ->
                        frames.limit(10).anyMatch(frame -> frame.getClassName().endsWith("v3.Retries")))) {
            throw cause;
        }
        return ThreadLocalRandom.current().nextLong();
    };

    private final EtcdClient client = V3Clients.builder()
            .endpoints(etcd.endpoints())
            .random(random)
            .listener(new ClientListener() {
                @Override
                public void registrationLost(String key, String reason) {
                    reports.add(reason);
                }

                @Override
                public void callbackFailed(Throwable failure) {
                    reports.add(failure);
                }
            })
            .build();

    @AfterEach
    void close() {
        etcd.faults().clear();
        client.close();
        etcd.close();
    }

    @Test
    void acquire_endsWithTheCause() {
        // Drop two responses, because the call retries once before the lock's own backoff applies.
        breakAfter("KV/Txn", 2);
        assertBroken(client.async().locks().acquire("a"));
    }

    @Test
    void register_endsWithTheCause() {
        breakAfter("KV/(Txn|Put)");
        assertBroken(client.async().leases().register(Put.of("me", "1"), TTL));
    }

    @Test
    void grant_endsWithTheCause() {
        breakAfter("Lease/LeaseGrant");
        // Don't expect a revocation here. The lease has no keys, so it is left to expire.
        assertEndsWithTheCause(client.async().leases().grant(TTL));
    }

    @Test
    void registration_reportsItsEnd() {
        Registration me = client.leases().register(Put.of("me", "1"), TTL);
        breakAfter("KV/(Txn|Put)");
        assertBroken(CompletableFuture.runAsync(() -> me.update("2")));
        await().until(() -> reports.toString().contains("of the test"));
        assertThatThrownBy(() -> me.update("3")).isInstanceOf(IllegalStateException.class);
        me.close();
    }

    @Test
    void checkedExceptionOfAJob_isTheCause() {
        IOException checked = new IOException("of the job");
        assertThatThrownBy(() -> client.locks().whileHeld("a", _ -> sneak(checked)))
                .hasCause(checked);
        assertThatThrownBy(() -> client.elections().lead("a", "me", _ -> sneak(checked)))
                .hasCause(checked);
        assertThat(client.clientStats().leases()).isZero();
        assertThat(client.kv().get(Get.prefix("a/")).entries()).isEmpty();
    }

    @Test
    void whatAJobThrowsAfterTheLoss_isReported() throws InterruptedException {
        IOException checked = new IOException("of the job");
        AtomicInteger runs = new AtomicInteger();
        client.elections().lead("a", "me", _ -> {
            if (runs.incrementAndGet() == 1) {
                try {
                    client.kv().delete(Delete.prefix("a/"));
                    new CountDownLatch(1).await();
                } finally {
                    sneak(checked);
                }
            }
        });
        assertThat(reports.poll(10, TimeUnit.SECONDS)).asString().contains("checked exception");
    }

    @Test
    void interruptThatAJobWraps_isNotReported() throws InterruptedException {
        RuntimeException other = new IllegalArgumentException("of the second run");
        AtomicInteger runs = new AtomicInteger();
        client.elections().lead("a", "me", _ -> {
            if (runs.incrementAndGet() < 3) {
                try {
                    client.kv().delete(Delete.prefix("a/"));
                    new CountDownLatch(1).await();
                } catch (InterruptedException | CallCancelledException lost) {
                    throw runs.get() == 1 ? new IllegalStateException(lost) : other;
                }
            }
        });
        assertThat(reports.poll(10, TimeUnit.SECONDS)).isSameAs(other);
    }

    @Test
    void revocations_goOnAfterABrokenOne() {
        try (ClientLog log = new ClientLog()) {
            Lease first = client.leases().grant(TTL);
            etcd.faults()
                    .always()
                    .matching(Requests.path("/etcdserverpb.Lease/LeaseRevoke"))
                    .inject(Fault.resetAfterApplying());
            first.close();
            await().until(() -> !log.warningsContaining("an internal client task threw an exception")
                    .isEmpty());
        }
        etcd.faults().clear();
        try (Lock _ = client.locks().acquire("a")) {
            CompletableFuture<Lock> contender = client.async().locks().acquire("a");
            await().until(() -> client.leases().list().size() == 2);
            contender.cancel(true);
            await().until(() -> client.leases().list().size() == 1);
        }
    }

    @Test
    void checkedExceptionOfALossAction_isReported() throws InterruptedException {
        IOException checked = new IOException("of the action");
        CountDownLatch second = new CountDownLatch(1);
        try (Lock lock = client.locks().acquire("a")) {
            lock.onLost(() -> sneak(checked));
            lock.onLost(second::countDown);
            client.kv().delete(Delete.prefix("a/"));
            assertThat(reports.poll(10, TimeUnit.SECONDS)).isSameAs(checked);
            assertThat(second.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(lock.isHeld()).isFalse();
        }
    }

    /**
     * Drops the response to the next matching request. The client then computes a retry delay, which makes
     * {@link #random} throw.
     */
    private void breakAfter(String pattern) {
        breakAfter(pattern, 1);
    }

    private void breakAfter(String pattern, int requestCount) {
        client.kv().put("warm", "1");
        Requests requests = Requests.any().with(request -> request.path().matches("/etcdserverpb." + pattern));
        etcd.faults().next(requestCount).matching(requests).inject(Fault.resetAfterApplying());
    }

    private void assertBroken(CompletableFuture<?> work) {
        assertEndsWithTheCause(work);
        await().until(() -> client.leases().list(), List::isEmpty);
    }

    private void assertEndsWithTheCause(CompletableFuture<?> work) {
        assertThatThrownBy(() -> work.get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        EtcdException.class,
                        broken -> assertThat(broken.outcome()).isEqualTo(Outcome.UNKNOWN))
                .hasCause(cause);
    }

    @SuppressWarnings("unchecked") // Throws an undeclared checked exception, as Kotlin and Lombok code can.
    private static <E extends Throwable> boolean sneak(Throwable checked) throws E {
        throw (E) checked;
    }
}
