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
 *
 * <h2>Registration</h2>
 *
 * <p>Each time that the instance becomes ready and has registered, the starter publishes an
 * {@code InstanceRegisteredEvent}. Its listeners run on a thread of their own, and a slow listener gets only the latest
 * event. If etcd does not answer at a shutdown, the starter waits 5 s for the deletion of the key, and the client tries
 * for up to 3 more seconds when Spring closes it.
 *
 * <p>If the application has its own {@code AutoServiceRegistration} bean, the starter does not register it. The starter
 * has no {@code ServiceRegistry} or {@code Registration} bean, and publishes no {@code InstancePreRegisteredEvent}.
 * Spring Cloud's {@code auto-registration.fail-fast} does not wait for etcd, so the application also starts with it
 * while etcd is away.
 *
 * <h2>Discovery</h2>
 *
 * <p>A lookup waits only if it comes before the first read of etcd. After each change, the starter publishes a
 * {@code HeartbeatEvent}. A slow listener does not delay discovery, but it may get only one event for several changes.
 * Callers skip an instance whose value cannot be read, with one warning. After an outage of etcd, they keep an instance
 * whose key disappears for {@code outage-grace}, unless the starter has shut that instance down in good order.
 *
 * <p>If the application has its own discovery client, the starter adds none. If another registry, such as Eureka, knows
 * a name, Spring Cloud uses the instances from that registry. With Spring Cloud's default
 * {@code LoadBalancerCacheManager}, instances from etcd bypass the cache. A manager of your own caches them, and so may
 * offer an instance that has left.
 *
 * <p>Once the application has looked up the instances of a service, {@code getServices()} and {@code probe()} throw
 * while etcd refuses the first read. In an application that has registered, that turns Spring Cloud's health indicator
 * {@code discoveryComposite} {@code DOWN}. An outage of etcd does not. An application that only registers needs no
 * right to read the other services: it logs one warning, and stays healthy.
 *
 * <p>Escapes in the JSON of an instance's metadata need Jackson or Gson, because Boot's simple parser does not decode
 * them.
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
