package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures a health indicator for each client. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("etcd")
public class HealthConfiguration {
    /** Reports the non-primary clients. If there are none, Boot hides the empty composite. */
    @Bean
    @ConditionalOnSingleCandidate(EtcdClient.class)
    @ConditionalOnMissingBean(name = {"etcdHealthIndicator", "etcdHealthContributor"})
    CompositeHealthContributor etcdClientsHealthContributor(EtcdClient primary, ConfigurableListableBeanFactory beans) {
        return CompositeHealthContributor.fromMap(new ClientReports(beans).beside(primary));
    }

    @Bean
    @ConditionalOnSingleCandidate(EtcdClient.class)
    @ConditionalOnMissingBean(name = {"etcdHealthIndicator", "etcdHealthContributor"})
    HealthIndicator etcdHealthIndicator(EtcdClient etcd, ConfigStatus config) {
        return () -> HealthReport.of(etcd).with(config).toHealth();
    }

    @Bean
    @ConditionalOnBean(EtcdClient.class)
    @ConditionalOnMissingBean(name = {"etcdHealthIndicator", "etcdHealthContributor"})
    CompositeHealthContributor etcdHealthContributor(ConfigurableListableBeanFactory beans, ConfigStatus config) {
        return CompositeHealthContributor.fromMap(new ClientReports(beans).all(config));
    }
}
