package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.micrometer.EtcdMetrics;
import dev.pinwheel.etcd.micrometer.EtcdObservationConvention;
import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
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
    static MeterFilter etcdHistogramBuckets() {
        return EtcdMetrics.histogramBuckets();
    }
}
