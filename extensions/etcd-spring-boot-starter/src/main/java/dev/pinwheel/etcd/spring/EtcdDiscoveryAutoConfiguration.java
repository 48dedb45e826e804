package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.spring.internal.discovery.DiscoveryProperties;
import dev.pinwheel.etcd.spring.internal.discovery.LookupConfiguration;
import dev.pinwheel.etcd.spring.internal.discovery.RegistrationConfiguration;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/**
 * Registers the application in etcd, and gives Spring Cloud the instances of all services. Needs
 * {@code pinwheel.etcd.discovery.enabled=true}.
 */
@AutoConfiguration(
        after = EtcdAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.reactive"
                    + ".ReactiveCompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration"
        })
@ConditionalOnEtcdEnabled
@ConditionalOnBooleanProperty(DiscoveryProperties.PREFIX + ".enabled")
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
@EnableConfigurationProperties(DiscoveryProperties.class)
@Import({LookupConfiguration.class, RegistrationConfiguration.class})
public final class EtcdDiscoveryAutoConfiguration {
    EtcdDiscoveryAutoConfiguration() {}

    @Bean
    @Lazy(false)
    @ConditionalOnMissingClass("org.springframework.cloud.client.discovery.DiscoveryClient")
    @SuppressWarnings("DoNotCallSuggester") // Spring calls it to fail the start.
    InitializingBean etcdDiscoveryWithoutSpringCloud() {
        throw new SetupException(
                DiscoveryProperties.PREFIX + ".enabled is true, but Spring Cloud is not on the class path.",
                "Add the dependency org.springframework.cloud:spring-cloud-starter-loadbalancer.");
    }
}
