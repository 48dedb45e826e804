package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.spring.internal.actuator.HealthConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.MetricsConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.SecretsConfiguration;
import dev.pinwheel.etcd.spring.internal.client.ClientConfiguration;
import dev.pinwheel.etcd.spring.internal.reload.ReloadConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Configures an {@link dev.pinwheel.etcd.v3.EtcdClient}, its health indicator and metrics, and reloading of imported
 * keys.
 *
 * <p>Set the client's options with the {@code pinwheel.etcd} properties or {@link EtcdClientBuilderCustomizer} beans.
 * An {@link EtcdConnectionDetails} bean replaces the endpoints, credentials and SSL bundle, and an {@code EtcdClient}
 * bean replaces the whole client.
 *
 * <p>To change the names and tags of metrics and traces, define an {@code EtcdObservationConvention} bean. To
 * instrument a client that you build yourself, use the {@code EtcdMetrics} bean.
 *
 * <p>The {@code etcd} health indicator is {@code UP} if at least one endpoint is healthy. It waits at most 0.8 s for
 * the endpoints, and lists each one in its details.
 *
 * <p>If the application has several clients, only the {@code @Primary} one can report {@code DOWN}. The others appear
 * as {@code etcdClients/BEAN}, or as {@code etcd/BEAN} if no client is primary. They report {@code UNKNOWN} while their
 * cluster is unreachable, or if they are {@code @Lazy} and have not been created yet. Prototype beans are not listed.
 *
 * <p>The starter warns at startup about misspelled client, discovery and lock properties. It does not detect a
 * misspelled group, as in {@code pinwheel.etcd.discovry.enabled}. The client ignores an SSL bundle's {@code options},
 * and logs a warning if any are set.
 *
 * <p>If an SSL bundle's key store holds several keys, select one with the bundle's {@code key.alias}. If that
 * certificate expires, new connections fail, and a warning names the alias and the date. The client falls back to
 * another key, with a warning, only if the certificate is unsuitable for etcd, such as one that is server-only or from
 * another CA.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration",
            "org.springframework.cloud.autoconfigure.RefreshEndpointAutoConfiguration"
        })
@ConditionalOnEtcdEnabled
@Import({
    ClientConfiguration.class,
    MetricsConfiguration.class,
    HealthConfiguration.class,
    SecretsConfiguration.class,
    ReloadConfiguration.class
})
public final class EtcdAutoConfiguration {
    EtcdAutoConfiguration() {}
}
