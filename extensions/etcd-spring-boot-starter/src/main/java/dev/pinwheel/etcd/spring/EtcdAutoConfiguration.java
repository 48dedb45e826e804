package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.spring.internal.actuator.Boot3HealthConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.Boot4HealthConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.MetricsConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.SecretsConfiguration;
import dev.pinwheel.etcd.spring.internal.client.ClientConfiguration;
import dev.pinwheel.etcd.spring.internal.reload.ReloadConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Configures an {@link dev.pinwheel.etcd.v3.EtcdClient}, its health and metrics, and the reload of imported keys.
 *
 * <p>The properties below {@code pinwheel.etcd} and each {@link EtcdClientBuilderCustomizer} set the client's options.
 * A bean of the type {@link EtcdConnectionDetails} replaces the endpoints, the credentials and the SSL bundle, and a
 * bean of the type {@code EtcdClient} replaces the whole client.
 *
 * <p>To change the names and tags of metrics and traces, define a bean of the type {@code EtcdObservationConvention}.
 * To get them for a client that you build yourself, use the bean {@code EtcdMetrics}.
 *
 * <p>The health indicator {@code etcd} is {@code UP} if at least one endpoint is healthy. It has a detail for each
 * endpoint, and waits at most 0.8 s for them. If the application has several clients, only the one with
 * {@code @Primary} can turn the health {@code DOWN}. The others appear as {@code etcdClients/BEAN}. Without a primary
 * client, all appear as {@code etcd/BEAN}, and none turns the health {@code DOWN}. Such a client is {@code UNKNOWN}
 * while it cannot reach its cluster, and so is a {@code @Lazy} client that nothing has used yet. Prototype beans have
 * no entry.
 *
 * <p>The starter warns at the start if a property of the client, of discovery or of the locks is misspelled. It does
 * not notice a misspelled group, as in {@code pinwheel.etcd.discovry.enabled}. The client ignores the {@code options}
 * of an SSL bundle, and warns if there are any.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration",
            "org.springframework.cloud.autoconfigure.RefreshEndpointAutoConfiguration"
        })
@ConditionalOnEtcdEnabled
@Import({
    ClientConfiguration.class,
    MetricsConfiguration.class,
    Boot3HealthConfiguration.class,
    Boot4HealthConfiguration.class,
    SecretsConfiguration.class,
    ReloadConfiguration.class
})
public final class EtcdAutoConfiguration {
    EtcdAutoConfiguration() {}
}
