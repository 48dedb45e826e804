package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import dev.pinwheel.etcd.spring.internal.locks.JobRun;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;

/**
 * Tests extending a ShedLock lock during an etcd outage. The client's deadline and the lock both last an hour, so they
 * only expire in tests that shorten them.
 */
@Tag("slow")
class JobExtensionTest extends ApplicationFixture {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration SHORT = Duration.ofSeconds(3);
    private static final Requests READS = Requests.path("/etcdserverpb.KV/Range");
    private static final String WARNING = "another instance may start the job";

    private final AtomicInteger calls = new AtomicInteger();
    private final EtcdClient client = builder(member.uri().toString())
            .deadline(HOUR)
            .observer(_ -> {
                calls.incrementAndGet();
                return CallObserver.Observation.NONE;
            })
            .build();
    private final EtcdLockProvider provider = new EtcdLockProvider(client, "jobs/", Duration.ZERO);
    private final AtomicBoolean staysInterrupted = new AtomicBoolean();

    private record Extension(Thread thread, FutureTask<Optional<SimpleLock>> result) {}

    @AfterEach
    void closeClient() {
        ClockProvider.setClock(Clock.systemUTC());
        client.close();
    }

    @Test
    void extend_whileEtcdRestarts_succeeds(CapturedOutput output) {
        Extension extension = extendInOutage(lock(provider));

        member.restart();

        assertThat(extension.result()).succeedsWithin(LIMIT).matches(Optional::isPresent);
        assertThat(storedEnd()).isAfter(Instant.now().plus(HOUR));
        BackgroundLog.flush();
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void extend_inALongOutage_warnsAtTheClientsDeadline(CapturedOutput output) {
        // Warm up first, because class loading during the first write could exceed the short deadline.
        lock(provider).unlock();
        SimpleLock lock = lock(new EtcdLockProvider(client.withDeadline(SHORT), "jobs/"));

        assertFails(extendInOutage(lock), ClusterException.class);
        assertThat(output.getAll()).containsOnlyOnce(WARNING).contains("cannot extend lock jobs/report");
    }

    @Test
    void extend_atAFrozenMember_endsWithTheLock(CapturedOutput output) {
        SimpleLock lock = lock(provider);
        ClockProvider.setClock(Clock.fixed(storedEnd().minus(SHORT), ZoneOffset.UTC));
        member.pause();

        assertFails(extend(lock), EtcdException.class);
        assertThat(output).contains(WARNING);
        member.resume();
    }

    @Test
    void extend_thatEtcdRefuses_failsAtOnce(CapturedOutput output) {
        SimpleLock lock = lock(provider);
        cluster.faults().always().matching(READS).inject(Fault.status(7, "etcdserver: permission denied"));

        assertFails(extend(lock), RefusedException.class);
        assertThat(output).contains(WARNING);
    }

    @Test
    void extend_whenTheClientCloses_ends() {
        Extension extension = extendInOutage(lock(provider));

        provider.close();
        client.close();

        assertFails(extension, RuntimeException.class);
    }

    @Test
    void extend_whenOnlyTheProviderCloses_keepsTheJobsLock() {
        Extension extension = extendInOutage(lock(provider));

        provider.close();
        member.restart();

        assertThat(extension.result()).succeedsWithin(LIMIT).matches(Optional::isPresent);
    }

    @Test
    void extend_whenInterrupted_endsAndStaysInterrupted() {
        Extension extension = extendInOutage(lock(provider));

        extension.thread().interrupt();

        assertFails(extension, EtcdException.class);
        assertThat(staysInterrupted).isTrue();
    }

    @Test
    void extend_whenTheJobUnlocksInTheOutage_ends() {
        SimpleLock lock = lock(provider);
        Extension extension = extendInOutage(lock);

        assertThatThrownBy(lock::unlock).isInstanceOf(LockException.class);

        assertFails(extension, ClusterException.class);
    }

    @Test
    void extend_thatTheUnlockOvertakes_leavesTheLockFree() {
        AtomicReference<Runnable> beforeCall = new AtomicReference<>(() -> {});
        try (EtcdClient observed = builder(member.uri().toString())
                .observer(_ -> {
                    beforeCall.getAndSet(() -> {}).run();
                    return CallObserver.Observation.NONE;
                })
                .build()) {
            SimpleLock lock = lock(new EtcdLockProvider(observed, "jobs/"));
            beforeCall.set(() -> CompletableFuture.runAsync(lock::unlock).join());

            assertThat(lock.extend(DAY, Duration.ZERO)).isEmpty();
        }
        assertThat(storedEnd()).isBeforeOrEqualTo(Instant.now());
    }

    @Test
    void extend_withAWrappedClient_keepsItsDeadline() {
        List<String> called = new CopyOnWriteArrayList<>();
        EtcdClient wrapper = (EtcdClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EtcdClient.class}, (_, method, arguments) -> {
                    called.add(method.getName());
                    return method.invoke(client, arguments);
                });
        Extension extension = extendInOutage(lock(new EtcdLockProvider(wrapper, "jobs/")));

        member.restart();

        assertThat(extension.result()).succeedsWithin(LIMIT).matches(Optional::isPresent);
        assertThat(called).doesNotContain("withDeadline");
    }

    private static SimpleLock lock(EtcdLockProvider from) {
        return from.lock(new LockConfiguration(Instant.now(), "report", HOUR, Duration.ZERO))
                .orElseThrow();
    }

    /** Kills the member, starts extending the lock in the background, and waits for the first retry. */
    private Extension extendInOutage(SimpleLock lock) {
        member.kill();
        int before = calls.get();
        Extension extension = extend(lock);
        await().until(() -> calls.get() >= before + 2 || extension.result().isDone());
        return extension;
    }

    private Extension extend(SimpleLock lock) {
        FutureTask<Optional<SimpleLock>> result = new FutureTask<>(() -> {
            try {
                return lock.extend(DAY, Duration.ZERO);
            } finally {
                staysInterrupted.set(Thread.currentThread().isInterrupted());
            }
        });
        Thread thread = new Thread(result);
        thread.start();
        return new Extension(thread, result);
    }

    private static void assertFails(Extension extension, Class<? extends Throwable> cause) {
        assertThat(extension.result())
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(LockException.class)
                .withCauseInstanceOf(cause);
        BackgroundLog.flush();
    }

    private Instant storedEnd() {
        return JobRun.parse(client.kv().get("jobs/report").orElseThrow()).atMostUntil();
    }
}
