package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.config.Imports;
import java.util.Optional;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The reload, or a line in the log that says why there is none. No condition asks for {@link Imports}, because that
 * bean is missing during ahead-of-time processing.
 */
@Configuration(proxyBeanMethods = false)
public class ReloadConfiguration {
    private static final String REFRESH_SCOPE = "org.springframework.cloud.context.scope.refresh.RefreshScope";

    @Bean
    @ConditionalOnMissingBean(type = REFRESH_SCOPE)
    SmartInitializingSingleton etcdReloadHint(Optional<Imports> imports) {
        return () -> imports.filter(all -> all.properties().config().watch())
                .ifPresent(all -> LogFactory.getLog(ReloadConfiguration.class)
                        .info(all + " is not watched: restart to apply changes, or add spring-cloud-context"));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(type = REFRESH_SCOPE)
    static class WithSpringCloud {
        @Bean
        ReloadLifecycle etcdConfigWatch(Optional<Imports> imports, ConfigurableApplicationContext context) {
            return new ReloadLifecycle(imports, context);
        }
    }
}
