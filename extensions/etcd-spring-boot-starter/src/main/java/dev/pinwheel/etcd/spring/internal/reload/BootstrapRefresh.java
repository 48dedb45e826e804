package dev.pinwheel.etcd.spring.internal.reload;

import static org.springframework.core.env.StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

import dev.pinwheel.etcd.spring.internal.config.ImportResult;
import dev.pinwheel.etcd.spring.internal.config.RunningImports;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.util.PropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Has Spring Cloud pass {@link RunningImports} to each refresh, if a refresh repeats the bootstrap phase. */
record BootstrapRefresh(ConfigurableApplicationContext context) implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (bean instanceof RefreshProperties properties
                && !context.getBeanFactory().containsSingleton(name) // Otherwise, Spring Cloud is only rebinding it.
                && (PropertyUtils.bootstrapEnabled(environment) || PropertyUtils.useLegacyProcessing(environment))) {
            context.getBeanProvider(ImportResult.class)
                    .ifAvailable(start -> retain(start, properties, environment.getPropertySources()));
        }
        return bean;
    }

    private static void retain(ImportResult start, RefreshProperties properties, MutablePropertySources sources) {
        PropertySource<?> carrier = new RunningImports(start.imports(), sources).asSource();

        if (sources.contains(SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
            // A refresh inserts a new file after the carrier, so it must come before the existing files.
            sources.addAfter(SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, carrier);
        } else {
            sources.addLast(carrier);
        }
        List<String> names = new ArrayList<>(
                Objects.requireNonNullElse(properties.getAdditionalPropertySourcesToRetain(), List.of()));
        names.add(carrier.getName());
        // Spring Cloud's refresher keeps this list, and rebinding the property would overwrite a mutable one.
        properties.setAdditionalPropertySourcesToRetain(List.copyOf(names));
    }
}
