package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Tests shutting down an application while a ShedLock job is running. */
@Tag("slow")
class JobShutdownTest extends ApplicationFixture {
    private static final String NAME = "spring.application.name=shop";
    private static final String SHEDLOCK = "pinwheel.etcd.shedlock.enabled=true";
    private static final String TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase=";

    private final LockProvider otherInstance = new EtcdLockProvider(etcd, "shedlock/shop/");

    /**
     * Defines a scheduler that interrupts its jobs when Spring destroys it. Because it is an application bean, it is
     * created before the etcd client.
     */
    static class OwnScheduler {
        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setAcceptTasksAfterContextClose(true);
            return scheduler;
        }
    }

    JobShutdownTest() {
        sources.add(LocksTest.WithLocks.class);
    }

    private static Optional<SimpleLock> lock(LockProvider provider, String job) {
        return provider.lock(new LockConfiguration(Instant.now(), job, Duration.ofHours(1), Duration.ZERO));
    }

    private static FutureTask<Void> closeInBackground(ConfigurableApplicationContext context) {
        FutureTask<Void> closing = new FutureTask<>(context::close, null);
        new Thread(closing).start();
        return closing;
    }

    @Test
    void jobEndsDuringTheShutdown_releasesItsLock() {
        ConfigurableApplicationContext context = start(NAME, SHEDLOCK, TIMEOUT + "2m");
        LockProvider provider = context.getBean(LockProvider.class);
        SimpleLock running = lock(provider, "report").orElseThrow();

        FutureTask<Void> closing = closeInBackground(context);
        await().until(() -> {
            Optional<SimpleLock> later = lock(provider, "later" + System.nanoTime());
            later.ifPresent(SimpleLock::unlock);
            return later.isEmpty();
        });
        assertThat(lock(otherInstance, "report")).isEmpty();
        running.unlock();

        assertThat(closing).succeedsWithin(LIMIT);
        await().until(() -> lock(otherInstance, "report").isPresent());
    }

    @Test
    void schedulerInterruptsTheJob_beforeTheClientCloses() {
        sources.add(OwnScheduler.class);
        ConfigurableApplicationContext context = start(NAME, SHEDLOCK, TIMEOUT + "2m");
        SimpleLock running = lock(context.getBean(LockProvider.class), "report").orElseThrow();
        CountDownLatch begun = new CountDownLatch(1);
        context.getBean(ThreadPoolTaskScheduler.class).execute(() -> {
            try {
                begun.countDown();
                Thread.sleep(Long.MAX_VALUE);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                running.unlock();
            }
        });
        await().until(() -> begun.getCount() == 0);

        assertThat(closeInBackground(context)).succeedsWithin(LIMIT);

        await().until(() -> lock(otherInstance, "report").isPresent());
    }

    @Test
    void lockThatIsLeftToExpire_delaysTheShutdownOnlyUntilThen(CapturedOutput output) {
        ConfigurableApplicationContext context = start(NAME, SHEDLOCK, TIMEOUT + "40s");
        LockConfiguration times = new LockConfiguration(Instant.now(), "once", Duration.ofMillis(500), Duration.ZERO);
        // Freeze the clock, so that the lock cannot expire during a slow first write.
        ClockProvider.setClock(Clock.fixed(times.getLockAtLeastUntil(), ZoneOffset.UTC));
        try {
            assertThat(context.getBean(LockProvider.class).lock(times)).isPresent();
        } finally {
            ClockProvider.setClock(Clock.systemUTC());
        }

        assertThat(closeInBackground(context)).succeedsWithin(LIMIT);

        assertThat(output).doesNotContain("jobs still hold");
    }

    @Test
    void extendedLock_countsUntilItsNewEnd(CapturedOutput output) {
        EtcdLockProvider provider = new EtcdLockProvider(etcd, "jobs/", Duration.ZERO);
        SimpleLock running = lock(provider, "report").orElseThrow();
        assertThat(running.extend(Duration.ofHours(3), Duration.ZERO)).isPresent();

        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofHours(2)));
        try {
            provider.close();
        } finally {
            ClockProvider.setClock(Clock.systemUTC());
        }

        assertThat(output).contains("jobs still hold 1 of the locks under jobs/");
    }

    @Test
    void jobOutlastsTheShutdown_keepsItsLock(CapturedOutput output) {
        ConfigurableApplicationContext context = start(NAME, SHEDLOCK, TIMEOUT + "10ms");
        SimpleLock running = lock(context.getBean(LockProvider.class), "report").orElseThrow();

        context.close();

        assertThatThrownBy(running::unlock).isInstanceOf(LockException.class).hasMessageContaining("cannot release");
        assertThat(lock(otherInstance, "report")).isEmpty();
        assertThat(output).contains("jobs still hold 1 of the locks under shedlock/shop/");
    }
}
