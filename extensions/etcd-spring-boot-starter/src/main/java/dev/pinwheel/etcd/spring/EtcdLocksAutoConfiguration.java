package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.spring.internal.locks.LockRegistryConfiguration;
import dev.pinwheel.etcd.spring.internal.locks.LockSetup;
import dev.pinwheel.etcd.spring.internal.locks.ShedLockConfiguration;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Provides locks for Spring Integration with {@code pinwheel.etcd.lock-registry.enabled=true}, and for ShedLock with
 * {@code pinwheel.etcd.shedlock.enabled=true}.
 */
@AutoConfiguration(after = EtcdAutoConfiguration.class)
@ConditionalOnEtcdEnabled
@Import({LockRegistryConfiguration.class, ShedLockConfiguration.class})
public final class EtcdLocksAutoConfiguration {
    EtcdLocksAutoConfiguration() {}

    @Bean
    @ConditionalOnBooleanProperty(LockRegistryConfiguration.ENABLED)
    SmartInitializingSingleton etcdLockRegistryCheck(ApplicationContext context) {
        return () -> LockSetup.requireLibrary(
                context,
                LockRegistryConfiguration.ENABLED,
                "org.springframework.integration.support.locks.LockRegistry",
                "org.springframework.integration:spring-integration-core");
    }

    @Bean
    @ConditionalOnBooleanProperty(ShedLockConfiguration.ENABLED)
    SmartInitializingSingleton etcdShedLockCheck(ApplicationContext context) {
        return () -> LockSetup.requireLibrary(
                context,
                ShedLockConfiguration.ENABLED,
                "net.javacrumbs.shedlock.core.LockProvider",
                "net.javacrumbs.shedlock:shedlock-spring");
    }
}
