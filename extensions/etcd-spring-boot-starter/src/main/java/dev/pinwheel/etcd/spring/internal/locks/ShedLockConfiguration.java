package dev.pinwheel.etcd.spring.internal.locks;

import dev.pinwheel.etcd.spring.EtcdLockProvider;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.TaskScheduler;

/** Configures the {@link LockProvider}, unless the application defines its own. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(ShedLockConfiguration.ENABLED)
@ConditionalOnClass(LockProvider.class)
@EnableConfigurationProperties(ShedLockConfiguration.Settings.class)
public class ShedLockConfiguration {
    private static final String GROUP = "pinwheel.etcd.shedlock";
    public static final String ENABLED = GROUP + ".enabled";

    /**
     * The ShedLock properties. IDEs show these descriptions.
     *
     * @param enabled Whether to provide a LockProvider for ShedLock.
     * @param prefix Key prefix for the locks. Must end with a slash. By default shedlock/NAME/, where NAME is
     *     spring.application.name.
     */
    @ConfigurationProperties(GROUP)
    public record Settings(boolean enabled, @Nullable String prefix) {}

    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    EtcdLockProvider etcdLockProvider(EtcdClient etcd, Settings settings, ConfigurableApplicationContext context) {
        // Make the schedulers depend on the provider, so that Spring closes them first. Closing a scheduler waits for
        // its jobs or interrupts them.
        for (String scheduler : context.getBeanNamesForType(TaskScheduler.class, false, false)) {
            context.getBeanFactory().registerDependentBean("etcdLockProvider", scheduler);
        }
        Duration shutdownTimeout = Binder.get(context.getEnvironment())
                .bindOrCreate("spring.lifecycle", LifecycleProperties.class)
                .getTimeoutPerShutdownPhase();
        return new EtcdLockProvider(
                etcd, LockSetup.prefix(context, GROUP, settings.prefix(), "shedlock/"), shutdownTimeout);
    }
}
