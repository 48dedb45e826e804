package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Tests discovery alongside another service registry. Boot sorts auto-configurations by name, so this class's name must
 * sort before {@link EtcdDiscoveryAutoConfiguration}.
 */
@Tag("slow")
class AnotherRegistryTest extends DiscoveryFixture {
    @AutoConfiguration
    static class Registry {
        @Bean
        DiscoveryClient otherClient() {
            return new SimpleDiscoveryClient(new SimpleDiscoveryProperties());
        }

        @Bean
        AutoServiceRegistration otherRegistration() {
            return new AutoServiceRegistration() {};
        }
    }

    @ImportAutoConfiguration(Registry.class)
    static class DefaultOrder {}

    @Test
    void registrySortsFirst_usesBothRegistries() {
        sources.add(DefaultOrder.class);

        ApplicationContext context = startShop(HOST, PORT);

        await().until(() -> etcd.kv().get(KEY).isPresent());
        assertThat(context.getBeanNamesForType(DiscoveryClient.class)).contains("etcdDiscoveryClient", "otherClient");
    }
}
