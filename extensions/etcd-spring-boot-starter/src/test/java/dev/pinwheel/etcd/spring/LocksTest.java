package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests the Spring Integration and ShedLock beans. The ShedLock provider itself is tested in {@code etcd-tests}. */
@Tag("slow")
class LocksTest extends ApplicationFixture {
    private static final String NAME = "spring.application.name=shop";
    private static final String REGISTRY = "pinwheel.etcd.lock-registry.enabled=true";
    private static final String SHEDLOCK = "pinwheel.etcd.shedlock.enabled=true";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(EtcdAutoConfiguration.class, EtcdLocksAutoConfiguration.class))
            .withPropertyValues(NAME, "pinwheel.etcd.transport=jdk", "pinwheel.etcd.endpoints=" + member.uri());

    @ImportAutoConfiguration(EtcdLocksAutoConfiguration.class)
    static class WithLocks {}

    @Import(Leadership.class)
    static class Candidate {
        final List<String> events = new CopyOnWriteArrayList<>();

        @EventListener
        void on(AbstractLeaderEvent event) {
            events.add(event.getClass().getSimpleName());
        }
    }

    @BeforeEach
    void addLocks() {
        sources.add(WithLocks.class);
    }

    private List<KeyValue> entries(String prefix) {
        return etcd.kv().get(Get.prefix(prefix)).entries();
    }

    private static List<String> events(ApplicationContext context) {
        return context.getBean(Candidate.class).events;
    }

    @Test
    void names_areStoredBelowTheApplication_andNeverNest() {
        ApplicationContext context = start(NAME, REGISTRY, SHEDLOCK, "spring.lifecycle.timeout-per-shutdown-phase=0s");
        LockRegistry<?> locks = context.getBean(LockRegistry.class);

        for (String name : List.of("a/b", "a", "a%2Fb")) {
            assertThat(locks.obtain(name).tryLock()).as(name).isTrue();
        }
        context.getBean(LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(1), Duration.ZERO));

        assertThat(entries("locks/"))
                .extracting(entry -> entry.key().replaceAll("[0-9a-f]+$", "LEASE"))
                .containsExactlyInAnyOrder("locks/shop/a%2Fb/LEASE", "locks/shop/a/LEASE", "locks/shop/a%252Fb/LEASE");
        assertThat(entries("shedlock/")).extracting(KeyValue::key).containsExactly("shedlock/shop/report");
        assertThatThrownBy(() -> locks.obtain(new Object())).hasMessageContaining("must be a String");
    }

    @Test
    void shedLockJobRunsRepeatedly_revokesTheReplacedLeases() {
        List<Long> leases = new ArrayList<>();
        LockProvider provider = new EtcdLockProvider(etcd, "jobs/");

        for (int run = 0; run < 5; run++) {
            await().until(() -> provider.lock(report(Duration.ofHours(1))), Optional::isPresent)
                    .orElseThrow()
                    .unlock();
            leases.add(entries("jobs/").get(0).leaseId());
        }

        await().untilAsserted(() -> assertThat(etcd.leases().list())
                .contains(leases.get(4))
                .doesNotContainAnyElementsOf(leases.subList(0, 4)));
        assertThat(entries("jobs/")).hasSize(1);
    }

    @Test
    void shedLockExpiresBeforeEtcdResponds_logsWhyTheJobIsSkipped(CapturedOutput output) {
        LockProvider provider = new EtcdLockProvider(etcd, "jobs/");

        assertThat(provider.lock(report(Duration.ofNanos(1)))).isEmpty();

        awaitLog(output, "skipping the job of lock jobs/report, because its lockAtMostFor");
    }

    private static LockConfiguration report(Duration atMost) {
        return new LockConfiguration(Instant.now(), "report", atMost, Duration.ZERO);
    }

    @Test
    void lock_isReentrant_andExcludesOtherInstances() {
        LockRegistry<?> here = start(NAME, REGISTRY).getBean(LockRegistry.class);
        Lock there = start(NAME, REGISTRY).getBean(LockRegistry.class).obtain("order");

        assertThat(here.obtain("order").tryLock()).isTrue();
        assertThat(here.obtain("order").tryLock()).isTrue();
        here.obtain("order").unlock();
        assertThat(there.tryLock()).isFalse();
        here.obtain("order").unlock();
        assertThat(there.tryLock()).isTrue();
    }

    @SuppressWarnings("rawtypes") // Applications that come from an older Spring Integration have no type argument.
    record Injected(LockRegistry raw, LockRegistry<?> any, LockRegistry<Lock> typed) {}

    @Test
    void registry_isInjectedWithAndWithoutTypeArgument() {
        sources.add(Injected.class);
        ApplicationContext context = start(NAME, REGISTRY);
        LockRegistry<?> locks = context.getBean(LockRegistry.class);

        assertThat(context.getBean(Injected.class))
                .extracting(Injected::raw, Injected::any, Injected::typed)
                .containsOnly(locks);
    }

    @Test
    void lock_guardsWritesAsInTheGuide() throws InterruptedException {
        shipAsInTheGuide(start(NAME, REGISTRY).getBean(LockRegistry.class));

        assertThat(entries("orders/")).extracting(KeyValue::value).containsExactly("shipped");
        assertThat(entries("locks/")).isEmpty();
    }

    @Test
    void lockIsHeldElsewhere_requestOfTheGuideGivesUp() {
        LockRegistry<?> locks = start(NAME, REGISTRY).getBean(LockRegistry.class);
        assertThat(locks.obtain("order-7").tryLock()).isTrue();

        FutureTask<Boolean> request = new FutureTask<>(() -> {
            shipAsInTheGuide(locks);
            return true;
        });
        new Thread(request).start();

        assertThat(request).failsWithin(LIMIT).withThrowableThat().withMessageContaining("order 7 is busy");
    }

    private void shipAsInTheGuide(LockRegistry<?> locks) throws InterruptedException {
        EtcdReentrantLock lock = (EtcdReentrantLock) locks.obtain("order-7");
        if (!lock.tryLock(2, TimeUnit.SECONDS)) {
            throw new IllegalStateException("order 7 is busy; try again later");
        }
        try {
            etcd.kv().guardedBy(lock.held()).put("orders/7", "shipped");
        } finally {
            lock.unlock();
        }
    }

    @Test
    void leaderYieldsDuringOutage_isLeaderTurnsFalseBeforeTheEvent() {
        sources.add(Candidate.class);
        ApplicationContext leader = start(NAME, REGISTRY, "pinwheel.etcd.lock-registry.ttl=10m");
        await().until(() -> events(leader).contains("OnGrantedEvent"));
        member.pause();

        try {
            leader.getBean(LockRegistryLeaderInitiator.class).getContext().yield();

            await().atMost(LIMIT.dividedBy(2))
                    .until(() -> !leader.getBean(Leadership.class).isLeader());
            assertThat(events(leader)).containsExactly("OnGrantedEvent");
        } finally {
            member.resume();
        }
    }

    @Test
    void leaderEvents_followAShutdownAndALoss() {
        sources.add(Candidate.class);
        // Use a long TTL, so that the second instance can take over only if the first one releases its lock.
        ConfigurableApplicationContext first = start(NAME, REGISTRY, "pinwheel.etcd.lock-registry.ttl=10m");
        await().untilAsserted(() -> assertThat(events(first)).containsExactly("OnGrantedEvent"));
        ApplicationContext second = start(NAME, REGISTRY, "pinwheel.etcd.lock-registry.ttl=10m");
        assertThat(events(second)).isEmpty();
        await().until(first.getBean(Leadership.class)::isLeader);

        first.close();
        await().untilAsserted(() -> assertThat(events(second)).containsExactly("OnGrantedEvent"));

        etcd.kv()
                .delete(entries("locks/shop/leader/").stream()
                        .min(Comparator.comparingLong(KeyValue::createRevision))
                        .orElseThrow()
                        .key());
        await().untilAsserted(() ->
                assertThat(events(second)).containsExactly("OnGrantedEvent", "OnRevokedEvent", "OnGrantedEvent"));
    }

    @Test
    @Tag("real-time")
    void leaderThatIsCutOff_isRevokedWithoutWaitingForEtcd() {
        sources.add(Candidate.class);
        ApplicationContext leader =
                start(NAME, REGISTRY, "pinwheel.etcd.lock-registry.ttl=2s", "pinwheel.etcd.deadline=1m");
        await().until(() -> events(leader).contains("OnGrantedEvent"));

        member.pause();

        try {
            await().atMost(Duration.ofSeconds(10)).until(() -> events(leader).contains("OnRevokedEvent"));
        } finally {
            member.resume();
        }
    }

    @Test
    void withoutTheProperties_orWithEtcdOff_thereAreNoBeans() {
        for (ApplicationContextRunner off :
                List.of(runner, runner.withPropertyValues(REGISTRY, SHEDLOCK, "pinwheel.etcd.enabled=false"))) {
            off.run(context ->
                    assertThat(context).doesNotHaveBean(LockRegistry.class).doesNotHaveBean(LockProvider.class));
        }
    }

    @Test
    void beansOfTheApplication_win() {
        LockRegistry<Lock> registry = _ -> new ReentrantLock();
        LockProvider provider = _ -> Optional.empty();

        runner.withPropertyValues(REGISTRY, SHEDLOCK)
                .withBean(LockRegistry.class, () -> registry)
                .withBean(LockProvider.class, () -> provider)
                .run(context -> {
                    assertThat(context.getBean(LockRegistry.class)).isSameAs(registry);
                    assertThat(context.getBean(LockProvider.class)).isSameAs(provider);
                });
    }

    @Test
    void missingLibrary_isNamed() {
        assertMissing(REGISTRY, LockRegistry.class, "spring-integration-core");
        assertMissing(REGISTRY, Recipes.class, "etcd-recipes");
        assertMissing(SHEDLOCK, LockProvider.class, "shedlock-spring");
    }

    private void assertMissing(String property, Class<?> type, String artifact) {
        runner.withPropertyValues(property)
                .withClassLoader(new FilteredClassLoader(type))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(artifact));
    }

    @Test
    void wrongSettings_failTheStartWithTheFix(CapturedOutput output) {
        assertStartFails(output, List.of("Set spring.application.name or pinwheel.etcd.shedlock.prefix"), SHEDLOCK);
        assertStartFails(output, List.of("ends with a slash"), REGISTRY, "pinwheel.etcd.lock-registry.prefix=locks");
        assertStartFails(output, List.of("1s or more"), NAME, REGISTRY, "pinwheel.etcd.lock-registry.ttl=0");
    }
}
