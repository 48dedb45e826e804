package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spring.internal.config.ConfigStatus.Report;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/**
 * The properties that a library has looked for before the import was read, and has then set itself. It would have found
 * them in a file on disk. A source that is added without such a lookup overrides a file too, so it doesn't count.
 *
 * <p>The import cannot run earlier, because any post-processor may supply the endpoints or the password.
 */
record Overrides(Map<ConfigurationPropertyName, String> values) {
    /** Call it while the sources still have the markers of the imports. */
    static Overrides in(PropertySources sources) {
        Map<ConfigurationPropertyName, String> values = new HashMap<>();
        List<PropertySource<?>> ahead = new ArrayList<>();
        for (PropertySource<?> source : sources) {
            if (source.getSource() instanceof ImportLocation marked) {
                // A lookup only reaches the marker if none of the sources ahead of it has the property yet.
                for (String name : marked.missed()) {
                    ahead.stream()
                            .flatMap(one -> Stream.ofNullable(one.getProperty(name)))
                            .findFirst()
                            .ifPresent(
                                    value -> values.put(ConfigurationPropertyName.adapt(name, '.'), value.toString()));
                }
            } else if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                ahead.add(source);
            }
        }
        return new Overrides(values);
    }

    /** Turns a current state into a stale one if a library has replaced an imported value with another. */
    Report check(Report report, List<SourceGroup> imported) {
        List<String> names = imported.stream()
                .flatMap(SourceGroup::properties)
                .filter(this::overrides)
                .map(StoredProperty::name)
                .distinct()
                .toList();
        return names.isEmpty() || report.state() != State.CURRENT
                ? report
                : new Report(
                        State.STALE,
                        "a library that runs before the import overrides " + Names.list(names)
                                + ". Set such properties in a local file, and delete them from etcd");
    }

    private boolean overrides(StoredProperty property) {
        String value = values.get(ConfigurationPropertyName.adapt(property.name(), '.'));
        return value != null && !value.equals(property.value().toString());
    }
}
