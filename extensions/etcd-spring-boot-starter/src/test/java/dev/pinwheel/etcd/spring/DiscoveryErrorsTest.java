package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks that the registration and discovery threads survive errors and keep running until shutdown. */
@Tag("slow")
class DiscoveryErrorsTest extends DiscoveryFixture {

    /** Wraps the client so that it throws an Error once on the discovery thread and once on the registration thread. */
    static class FailsOnce implements BeanPostProcessor {
        private final Set<String> threads = ConcurrentHashMap.newKeySet();

        FailsOnce() {
            threads.addAll(Set.of("etcd-discovery", "etcd-registration"));
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof EtcdClient client ? wrap(client) : bean;
        }

        private Object wrap(EtcdClient client) {
            Class<?>[] types = {EtcdClient.class};
            return Proxy.newProxyInstance(getClass().getClassLoader(), types, (_, method, arguments) -> {
                if (threads.remove(Thread.currentThread().getName())) {
                    throw new OutOfMemoryError("on purpose");
                }
                Object result = method.invoke(client, arguments);
                return result instanceof EtcdClient view ? wrap(view) : result;
            });
        }
    }

    @Test
    @Tag("slow") // Waits for the retry backoff.
    void errorOfTheClient_isLoggedAndBothGoOn(CapturedOutput output) {
        sources.add(FailsOnce.class);

        awaitHosts(startShop(HOST, PORT), "shop", "shop.test");

        assertThat(output).contains("failed to register", "discovery cannot read", "OutOfMemoryError: on purpose");
    }

    @Test
    void listenerThatBlocks_stopsNeither() {
        ConfigurableApplicationContext context = startShop(HOST, PORT, LONG_TTL);
        awaitHosts(context, "shop", "shop.test");
        CompletableFuture<Void> end = new CompletableFuture<>();
        context.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent || event instanceof InstanceRegisteredEvent) {
                end.join();
            }
        });

        try {
            for (int round = 0; round < 2; round++) {
                AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
                awaitHosts(context, "shop");
                AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
                awaitHosts(context, "shop", "shop.test");
            }
        } finally {
            end.complete(null);
        }
    }

    @Test
    void serviceThatOnlyRegisters_passesTheProbeUntilALookup(CapturedOutput output) {
        ApplicationContext context = startWithRightTo("services/shop/");
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        ReactiveDiscoveryClient reactive = context.getBean(ReactiveDiscoveryClient.class);
        awaitLog(output, "registered in etcd");

        discovery.probe();
        assertThat(discovery.getServices()).isEmpty();
        assertThat(reactive.reactiveProbe().toFuture()).succeedsWithin(LIMIT);
        assertThat(output).containsOnlyOnce("discovery cannot read");

        assertThat(reactive.getInstances("pay").collectList().block(LIMIT)).isEmpty();
        assertThatThrownBy(discovery::probe).isInstanceOf(RefusedException.class);
    }

    private ApplicationContext startWithRightTo(String prefix) {
        etcd.auth().users().add("app", SECRET);
        etcd.auth().roles().add("app");
        etcd.auth().roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix(prefix));
        etcd.auth().users().grant("app", "app");
        enableAuthentication();
        return startShop(HOST, PORT, "pinwheel.etcd.username=app", "pinwheel.etcd.password=" + SECRET);
    }

    @Test
    @Tag("slow") // Waits for the retry backoff.
    void refusedLookup_failsTheProbeUntilTheRightIsThere(CapturedOutput output) {
        add("pay", "a");
        ApplicationContext context = startWithRightTo("other/");
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);

        assertThat(hosts(context, "pay")).isEmpty();

        assertThatThrownBy(discovery::probe)
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("permission to read services/");
        assertThat(context.getBean(ReactiveDiscoveryClient.class)
                        .reactiveProbe()
                        .toFuture())
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(RefusedException.class);
        awaitLog(output, "permission to read and write services/shop/");

        try (EtcdClient root = builder(member.uri().toString())
                .credentials(new Credentials("root", SECRET))
                .build()) {
            root.auth().roles().grant("app", PermissionType.READ, KeyRange.prefix("services/"));
        }
        await().ignoreException(RefusedException.class).until(discovery::getServices, List.of("pay")::equals);
        assertThat(output).containsOnlyOnce("discovery cannot read");
    }

    @Test
    void listenerThatInterruptsAndThrowsAnError_stopsNeither() {
        ConfigurableApplicationContext context = startShop(HOST, PORT, LONG_TTL);
        awaitHosts(context, "shop", "shop.test");
        AtomicInteger registrations = new AtomicInteger();
        context.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent || event instanceof InstanceRegisteredEvent) {
                registrations.addAndGet(event instanceof HeartbeatEvent ? 0 : 1);
                Thread.currentThread().interrupt();
                throw new NoClassDefFoundError("on purpose");
            }
        });

        for (int round = 0; round < 2; round++) {
            int before = registrations.get();
            AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
            awaitHosts(context, "shop");
            AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
            await().until(() -> registrations.get() > before);
            awaitHosts(context, "shop", "shop.test");
        }
    }
}
