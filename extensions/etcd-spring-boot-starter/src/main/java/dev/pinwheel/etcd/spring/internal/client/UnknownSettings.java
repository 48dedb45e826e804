package dev.pinwheel.etcd.spring.internal.client;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.discovery.DiscoveryProperties;
import dev.pinwheel.etcd.spring.internal.locks.LockRegistryConfiguration;
import dev.pinwheel.etcd.spring.internal.locks.ShedLockConfiguration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * Warns about misspelled properties in {@code pinwheel.etcd} and its known groups. Unknown groups are ignored, because
 * other configuration classes may bind them.
 */
final class UnknownSettings {
    private static final List<Class<?>> GROUPS = List.of(
            EtcdProperties.class,
            DiscoveryProperties.class,
            LockRegistryConfiguration.Settings.class,
            ShedLockConfiguration.Settings.class);

    /** Registers native image reflection hints for all property records, including those of disabled features. */
    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            BindingReflectionHintsRegistrar registrar = new BindingReflectionHintsRegistrar();
            GROUPS.forEach(group -> registrar.registerReflectionHints(hints.reflection(), group));
        }
    }

    private UnknownSettings() {}

    static void warn(Environment environment) {
        List<ConfigurationPropertyName> known = GROUPS.stream()
                .flatMap(group -> namesIn(
                        group,
                        ConfigurationPropertyName.of(group.getAnnotation(ConfigurationProperties.class)
                                .value())))
                .toList();
        List<String> unknown = StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .flatMap(source -> ((IterableConfigurationPropertySource) source).stream())
                .filter(name -> !known.contains(name)
                        && known.stream().anyMatch(one -> one.getParent().isParentOf(name)))
                .map(ConfigurationPropertyName::toString)
                .distinct()
                .sorted()
                .toList();
        if (!unknown.isEmpty()) {
            LogFactory.getLog(UnknownSettings.class)
                    .warn("ignoring unknown properties: " + ServerText.printable(String.join(", ", unknown)));
        }
    }

    private static Stream<ConfigurationPropertyName> namesIn(Class<?> group, ConfigurationPropertyName prefix) {
        return Stream.of(group.getRecordComponents()).flatMap(component -> {
            ConfigurationPropertyName name = prefix.append(component.getName().toLowerCase(Locale.ROOT));
            return component.getType().isRecord() ? namesIn(component.getType(), name) : Stream.of(name);
        });
    }
}
