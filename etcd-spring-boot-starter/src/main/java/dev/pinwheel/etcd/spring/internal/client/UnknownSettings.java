package dev.pinwheel.etcd.spring.internal.client;

import dev.pinwheel.etcd.spi.ServerText;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/** Finds misspelled names directly below {@code pinwheel.etcd}. Deeper names may belong to other configurations. */
final class UnknownSettings {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of(EtcdProperties.PREFIX);

    private UnknownSettings() {}

    static void warn(Environment environment) {
        List<ConfigurationPropertyName> known = Stream.of(EtcdProperties.class.getRecordComponents())
                .filter(component -> !component.getType().isRecord())
                .map(RecordComponent::getName)
                .map(name -> PREFIX.append(name.toLowerCase(Locale.ROOT)))
                .toList();
        List<String> unknown = StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .flatMap(source -> ((IterableConfigurationPropertySource) source).stream())
                .filter(name -> PREFIX.isParentOf(name) && !known.contains(name))
                .map(ConfigurationPropertyName::toString)
                .distinct()
                .toList();
        if (!unknown.isEmpty()) {
            LogFactory.getLog(UnknownSettings.class)
                    .warn("these properties have no effect, because the starter does not know them: "
                            + ServerText.printable(String.join(", ", unknown)));
        }
    }
}
