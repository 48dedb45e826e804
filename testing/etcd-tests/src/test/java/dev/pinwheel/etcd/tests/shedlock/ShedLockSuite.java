package dev.pinwheel.etcd.tests.shedlock;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spring.EtcdLockProvider;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs ShedLock's own provider test suite, which is slow because it sleeps. */
@Tag("slow")
// One test can take a long time, because eight threads contend for two locks in a tight loop.
@Timeout(value = 10, unit = MINUTES)
@SuppressWarnings("JUnitMethodInvoked") // Overrides inherited tests, and calls them.
abstract class ShedLockSuite extends AbstractExtensibleLockProviderIntegrationTest {
    private EtcdClient etcd;
    private boolean stopsClock;

    abstract List<URI> endpoints();

    @BeforeEach
    void connect() {
        etcd = V3Clients.builder().endpoints(endpoints()).build();
        // Warm up the client, because the first write is slow and some locks last only 2 s.
        etcd.kv().exactlyOnce().put("ready", "");
    }

    @AfterEach
    void disconnect() {
        etcd.close();
    }

    // The next three tests are timing-sensitive: several calls must finish before a 2 s lock expires.

    @Test
    @Tag("real-time")
    @Override
    public void shouldLockAtLeastFor() throws InterruptedException {
        super.shouldLockAtLeastFor();
    }

    @Test
    @Tag("real-time")
    @Override
    public void shouldBeAbleToExtendLock() {
        super.shouldBeAbleToExtendLock();
    }

    @Test
    @Tag("real-time")
    @Override
    public void shouldBeAbleToExtendMultipleTimes() {
        super.shouldBeAbleToExtendMultipleTimes();
    }

    // The next two tests freeze the clock while locking, because their 50 ms and 2 ms locks could otherwise expire
    // before etcd responds.

    @Test
    @Override
    public void shouldTimeout() throws InterruptedException {
        stopsClock = true;
        super.shouldTimeout();
    }

    @Test
    @Override
    public void shouldNotBeAbleToExtendExpiredLock() {
        stopsClock = true;
        super.shouldNotBeAbleToExtendExpiredLock();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        EtcdLockProvider provider = new EtcdLockProvider(etcd, "jobs/");
        return stopsClock ? times -> lockWithStoppedClock(provider, times) : provider;
    }

    private static Optional<SimpleLock> lockWithStoppedClock(EtcdLockProvider provider, LockConfiguration times) {
        Instant created = times.getLockAtMostUntil().minus(times.getLockAtMostFor());
        ClockProvider.setClock(Clock.fixed(created, ZoneOffset.UTC));
        try {
            return provider.lock(times);
        } finally {
            ClockProvider.setClock(Clock.systemUTC());
        }
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(end(name)).isInTheFuture();
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(end(name)).isInThePast();
    }

    private Instant end(String name) {
        return etcd.kv()
                .get("jobs/" + name)
                .map(entry -> Instant.parse(entry.value().split(" ", 3)[1]))
                .orElse(Instant.EPOCH);
    }
}
