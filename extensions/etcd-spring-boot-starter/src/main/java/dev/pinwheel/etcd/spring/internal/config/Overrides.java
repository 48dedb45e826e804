package dev.pinwheel.etcd.spring.internal.config;

import static org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;

import dev.pinwheel.etcd.spring.internal.config.ConfigStatus.Report;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus.State;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The sources that libraries have put first before the import was read. A library's post-processor often does that for
 * a property that the application hasn't set, and it cannot see the ones in etcd. The import cannot run among the
 * post-processors, because Boot 3.5 and 4.2 have no interface for them in common.
 */
record Overrides(List<PropertySource<?>> sources) {
    /** Boot's own sources, such as the command line, have other types. */
    static Overrides in(ConfigurableEnvironment environment) {
        return new Overrides(environment.getPropertySources().stream()
                .takeWhile(source -> !source.getName().equals(SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
                .filter(source -> source.getClass() == MapPropertySource.class)
                .filter(source -> !source.getName().equals("Inlined Test Properties"))
                .toList());
    }

    /** Turns a current state into a stale one if one of the sources replaces an imported value with another. */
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
        return sources.stream()
                .map(source -> source.getProperty(property.name()))
                .anyMatch(value -> value != null
                        && !value.toString().equals(property.value().toString()));
    }
}
