package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.micrometer.EtcdMetrics;
import dev.pinwheel.etcd.micrometer.EtcdObservationConvention;
import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.observation.ObservationRegistry;
import java.util.Locale;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Metrics and traces of the client, if the application has a meter registry. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(MeterRegistry.class)
public class MetricsConfiguration {
    @Bean
    @ConditionalOnMissingBean
    EtcdMetrics etcdMetrics(
            EtcdProperties properties,
            MeterRegistry meters,
            Optional<ObservationRegistry> observations,
            Optional<EtcdObservationConvention> convention) {
        EtcdMetrics plain = new EtcdMetrics(meters);
        EtcdMetrics timed = properties.keysInSpans() ? plain.withKeysInSpans() : plain;
        EtcdMetrics observed = observations.map(timed::withObservations).orElse(timed);
        return convention.map(observed::withConvention).orElse(observed);
    }

    @Bean
    SmartInitializingSingleton etcdConfigGauges(ConfigStatus status, ObjectProvider<MeterRegistry> registries) {
        return () -> status.report()
                .ifPresent(_ -> registries.ifUnique(meters -> {
                    for (ConfigStatus.State state : ConfigStatus.State.values()) {
                        Gauge.builder(
                                        "etcd.config.state",
                                        () -> status.report().orElseThrow().state() == state ? 1 : 0)
                                .description("1 for the current state of the imported configuration, 0 for"
                                        + " all other states")
                                .tag("state", state.name().toLowerCase(Locale.ROOT))
                                .register(meters);
                    }
                }));
    }

    @Bean
    static MeterFilter etcdHistogramBuckets() {
        return EtcdMetrics.histogramBuckets();
    }
}
