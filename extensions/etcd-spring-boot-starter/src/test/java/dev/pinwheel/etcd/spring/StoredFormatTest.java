package dev.pinwheel.etcd.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** Checks that discovery and locks understand the keys stored by a released version, and still write that format. */
class StoredFormatTest extends ApplicationFixture {
    /** Each line holds a key, its lease ID and its quoted value. */
    private static final Path RELEASED = Path.of("src/test/resources/released/stored-4c6ecfa6.txt");

    /** The same keys for discovery, whose entries have named their service since 0.17. */
    private static final Path NAMED_ENTRIES = Path.of("src/test/resources/released/stored-0.17.txt");

    private static final String RUNNING_SINCE = "2026-12-26T17:37:09.271578120Z";
    private static final String RELEASED_SINCE = "2026-12-26T17:37:09.718689218Z";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @ImportAutoConfiguration({EtcdDiscoveryAutoConfiguration.class, EtcdLocksAutoConfiguration.class})
    static class WithDiscoveryAndLocks {}

    @AfterEach
    void resetClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    @Test
    void sameSteps_writeTheReleasedKeys() throws IOException {
        ApplicationContext context = startShop(
                "pinwheel.etcd.discovery.host=127.0.0.1",
                "pinwheel.etcd.discovery.port=27119",
                "pinwheel.etcd.discovery.secure=true",
                "pinwheel.etcd.discovery.metadata.zone=eu");

        assertThat(lockJob(context, "running", RUNNING_SINCE)).isPresent();
        lockJob(context, "released", RELEASED_SINCE).orElseThrow().unlock();
        context.getBean(LockRegistry.class).obtain("orders/100%").lock();

        List<String> released = Stream.concat(
                        Files.readAllLines(RELEASED).stream().filter(line -> !line.startsWith("services/")),
                        Files.readAllLines(NAMED_ENTRIES).stream())
                .map(StoredFormatTest::mask)
                .toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(etcd.kv().scan(Get.range(KeyRange.all())).stream())
                        .map(entry -> mask(lineOf(entry)))
                        .containsExactlyInAnyOrderElementsOf(released));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void application_respectsTheReleasedKeys(boolean hasNamedEntries) throws IOException {
        Files.readAllLines(RELEASED).forEach(this::store);
        if (hasNamedEntries) {
            Files.readAllLines(NAMED_ENTRIES).forEach(this::store);
        }

        ApplicationContext context = startShop("pinwheel.etcd.discovery.register=false");

        assertThat(context.getBean(LockRegistry.class).obtain("orders/100%").tryLock())
                .isFalse();
        assertThat(lockJob(context, "released", "2026-12-26T18:37:09Z")).isEmpty();
        assertThat(lockJob(context, "released", "2026-12-26T18:37:10Z")).isPresent();
        assertThat(lockJob(context, "running", "2026-12-27T17:37:09Z")).isEmpty();
        assertThat(lockJob(context, "running", "2026-12-27T17:37:10Z")).isPresent();
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(discovery.getInstances("shop"))
                        .map(instance -> instance.getUri() + " "
                                + requireNonNull(instance.getMetadata()).get("zone"))
                        .containsExactly("https://127.0.0.1:27119 eu"));
    }

    private ApplicationContext startShop(String... properties) {
        sources.add(WithDiscoveryAndLocks.class);
        Stream<String> common = Stream.of(
                "spring.application.name=shop",
                "pinwheel.etcd.discovery.enabled=true",
                "pinwheel.etcd.discovery.shutdown-delay=0s",
                "pinwheel.etcd.lock-registry.enabled=true",
                "pinwheel.etcd.shedlock.enabled=true",
                // Don't wait at shutdown, because these jobs never release their locks.
                "spring.lifecycle.timeout-per-shutdown-phase=0s");
        return start(Stream.concat(common, Stream.of(properties)).toArray(String[]::new));
    }

    /** Sets ShedLock's clock, and locks a job for at least an hour and at most a day. */
    private static Optional<SimpleLock> lockJob(ApplicationContext context, String job, String time) {
        Instant now = Instant.parse(time);
        ClockProvider.setClock(Clock.fixed(now, ZoneOffset.UTC));
        return context.getBean(LockProvider.class)
                .lock(new LockConfiguration(now, job, Duration.ofDays(1), Duration.ofHours(1)));
    }

    private void store(String line) {
        String[] parts = line.split(" \\| ", 3);
        Lease lease = etcd.leases().grant(Duration.ofDays(1));
        String key = parts[0].replace(parts[1], Long.toHexString(lease.id()));
        etcd.kv().put(Put.of(key, parts[2].substring(1, parts[2].length() - 1)).withLease(lease));
    }

    private static String lineOf(KeyValue entry) {
        assertThat(entry.leaseId()).as("the lease of " + entry.key()).isNotZero();
        return entry.key() + " | " + Long.toHexString(entry.leaseId()) + " | \"" + entry.value() + "\"";
    }

    /** Replaces the parts that differ from run to run. Some versions of Spring Boot escape slashes in JSON. */
    private static String mask(String line) {
        String lease = line.split(" \\| ", 3)[1];
        return line.replace(lease, "LEASE").replace("\\/", "/").replaceFirst("[^ ]+/[-0-9a-f]{36}/", "HOST/UUID/");
    }
}
