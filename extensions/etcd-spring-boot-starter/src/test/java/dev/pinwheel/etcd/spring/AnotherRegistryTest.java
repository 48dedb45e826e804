package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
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
    private static final String NO_LOOKUP = "does not look up services in etcd";
    private static final String NO_REGISTRATION = "does not register in etcd";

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

    @AutoConfiguration(after = EtcdDiscoveryAutoConfiguration.class, before = Registry.class)
    static class UseEtcdFirst {}

    @ImportAutoConfiguration(Registry.class)
    static class DefaultOrder {}

    @ImportAutoConfiguration({Registry.class, UseEtcdFirst.class})
    static class EnforcedOrder {}

    @Test
    void registrySortsFirst_disablesDiscovery_withOneWarning(CapturedOutput output) {
        sources.add(DefaultOrder.class);

        ApplicationContext context = startShop(HOST, PORT, "spring.main.lazy-initialization=true");

        assertThat(context.getBeanDefinitionNames()).doesNotContain("etcdRegistrar", "etcdDiscoveryClient");
        assertThat(output.getAll()).containsOnlyOnce(NO_LOOKUP).containsOnlyOnce(NO_REGISTRATION);
    }

    @Test
    void registrationIsDisabled_warnsOnlyAboutLookups(CapturedOutput output) {
        sources.add(DefaultOrder.class);

        startShop(DISCOVERY + "register=false");

        assertThat(output).contains(NO_LOOKUP).doesNotContain(NO_REGISTRATION);
    }

    @Test
    void orderIsEnforced_usesBothRegistries(CapturedOutput output) {
        sources.add(EnforcedOrder.class);

        ApplicationContext context = startShop(HOST, PORT);

        await().until(() -> etcd.kv().get(KEY).isPresent());
        assertThat(context.getBeanNamesForType(DiscoveryClient.class)).contains("etcdDiscoveryClient", "otherClient");
        assertThat(output).doesNotContain(NO_LOOKUP, NO_REGISTRATION);
    }
}
