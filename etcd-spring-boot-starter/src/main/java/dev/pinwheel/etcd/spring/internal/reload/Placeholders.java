package dev.pinwheel.etcd.spring.internal.reload;

import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySources;

/** Finds the properties that change because their placeholders do. */
final class Placeholders {
    private Placeholders() {}

    /** Returns the names that would resolve to another value with the next sources. Changes nothing. */
    static List<String> changedBy(List<MapPropertySource> next, PropertySources sources) {
        ConfigurableEnvironment before = copy(sources);
        ConfigurableEnvironment after = copy(sources);
        next.forEach(source -> after.getPropertySources().replace(source.getName(), source));
        return StreamSupport.stream(ConfigurationPropertySources.get(after).spliterator(), false)
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .map(IterableConfigurationPropertySource.class::cast)
                .flatMap(
                        source -> source.stream().filter(name -> hasPlaceholder(source.getConfigurationProperty(name))))
                .filter(name -> !resolve(name, before).equals(resolve(name, after)))
                .map(ConfigurationPropertyName::toString)
                .toList();
    }

    /** Leaves out random values, which differ at each read. */
    private static ConfigurableEnvironment copy(PropertySources sources) {
        ConfigurableEnvironment copy = new AbstractEnvironment() {};
        sources.stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(copy.getPropertySources()::addLast);
        copy.getPropertySources().remove(RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME);
        ConfigurationPropertySources.attach(copy);
        return copy;
    }

    private static boolean hasPlaceholder(@Nullable ConfigurationProperty property) {
        return property != null && property.getValue() instanceof String text && text.contains("${");
    }

    private static Optional<String> resolve(ConfigurationPropertyName name, ConfigurableEnvironment environment) {
        try {
            return Optional.ofNullable(Binder.get(environment)
                    .bind(name, Bindable.of(String.class))
                    .orElse(null));
        } catch (BindException circular) {
            return Optional.empty();
        }
    }
}
