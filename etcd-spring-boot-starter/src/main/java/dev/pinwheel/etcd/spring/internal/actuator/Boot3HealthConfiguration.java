package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.v3.EtcdClient;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The health indicator with the types of Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("etcd")
public class Boot3HealthConfiguration {
    @Bean
    @ConditionalOnSingleCandidate(EtcdClient.class)
    @ConditionalOnMissingBean(name = {"etcdHealthIndicator", "etcdHealthContributor"})
    HealthIndicator etcdHealthIndicator(EtcdClient etcd) {
        return () -> {
            HealthReport report = HealthReport.of(etcd);
            return Health.status(report.status()).withDetails(report.details()).build();
        };
    }
}
