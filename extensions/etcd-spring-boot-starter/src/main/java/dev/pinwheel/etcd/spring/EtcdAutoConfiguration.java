package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.spring.internal.actuator.Boot3HealthConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.Boot4HealthConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.MetricsConfiguration;
import dev.pinwheel.etcd.spring.internal.actuator.SecretsConfiguration;
import dev.pinwheel.etcd.spring.internal.client.ClientConfiguration;
import dev.pinwheel.etcd.spring.internal.reload.ReloadConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/** Configures an {@link dev.pinwheel.etcd.v3.EtcdClient}, its health and metrics, and the reload of imported keys. */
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
