package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ConfigurableApplicationContext;

/** Only a shutdown ends the threads that register the instance and follow the services. */
class DiscoveryErrorsTest extends DiscoveryFixture {

    /** Lets the first call of each of these threads throw an Error. */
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
            return Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
                if (threads.remove(Thread.currentThread().getName())) {
                    throw new OutOfMemoryError("on purpose");
                }
                Object result = method.invoke(client, arguments);
                return result instanceof EtcdClient view ? wrap(view) : result;
            });
        }
    }

    @Test
    @Tag("slow") // Waits for the pause after a failure.
    void errorOfTheClient_isLoggedAndBothGoOn(CapturedOutput output) {
        sources.add(FailsOnce.class);

        awaitHosts(startShop(HOST, PORT), "shop", "shop.test");

        assertThat(output).contains("cannot register", "discovery cannot read", "OutOfMemoryError: on purpose");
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
