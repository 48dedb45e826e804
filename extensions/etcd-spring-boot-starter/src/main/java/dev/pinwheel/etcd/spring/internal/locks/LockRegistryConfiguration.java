package dev.pinwheel.etcd.spring.internal.locks;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** Configures the {@link LockRegistry}, unless the application defines its own. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(LockRegistryConfiguration.ENABLED)
@ConditionalOnClass(LockRegistry.class)
@EnableConfigurationProperties(LockRegistryConfiguration.Settings.class)
public class LockRegistryConfiguration {
    private static final String GROUP = "pinwheel.etcd.lock-registry";
    public static final String ENABLED = GROUP + ".enabled";

    /**
     * The lock registry's properties. IDEs show these descriptions.
     *
     * @param enabled Whether to provide a LockRegistry for Spring Integration.
     * @param prefix Key prefix for the locks. Must end with a slash. By default locks/NAME/, where NAME is
     *     spring.application.name.
     * @param ttl How long a lock stays after its holder has crashed.
     */
    @ConfigurationProperties(GROUP)
    public record Settings(
            boolean enabled,
            @Nullable String prefix,

            @DefaultValue("15s") @DurationUnit(ChronoUnit.SECONDS)
            Duration ttl) {
        public Settings {
            if (ttl.toSeconds() < 1) {
                throw new SetupException(GROUP + ".ttl cannot be " + ttl + ".", "Set it to 1s or more.");
            }
        }
    }

    @Bean
    @ConditionalOnMissingBean
    LockRegistry<Lock> etcdLockRegistry(EtcdClient etcd, Settings settings, ApplicationContext context) {
        LockSetup.requireLibrary(
                context, ENABLED, "dev.pinwheel.etcd.recipes.Recipes", "dev.pinwheel.etcd:etcd-recipes");
        return new EtcdLockRegistry(
                etcd, settings.ttl(), LockSetup.prefix(context, GROUP, settings.prefix(), "locks/"));
    }
}
