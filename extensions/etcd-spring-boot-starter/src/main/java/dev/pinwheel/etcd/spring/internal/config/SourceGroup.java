package dev.pinwheel.etcd.spring.internal.config;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/**
 * Adjacent property sources that are replaced as a unit. Earlier sources override later ones.
 *
 * @param name identifies the group's sources, whose names either equal it or start with {@code name + " ["}
 */
public record SourceGroup(String name, List<PropertySource<?>> sources) {
    static SourceGroup in(PropertySources all, String name) {
        return new SourceGroup(
                name,
                all.stream()
                        .filter(source -> source.getName().equals(name)
                                || source.getName().startsWith(name + " ["))
                        .toList());
    }

    /**
     * Returns a copy of the environment with {@code groups} installed. The copy omits the {@code random.*} source,
     * whose values differ on every read.
     */
    public static ConfigurableEnvironment preview(ConfigurableEnvironment environment, List<SourceGroup> groups) {
        ConfigurableEnvironment copy = new AbstractEnvironment() {};
        environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(copy.getPropertySources()::addLast);
        copy.getPropertySources().remove(RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME);
        groups.forEach(group -> group.install(copy.getPropertySources()));
        ConfigurationPropertySources.attach(copy);
        return copy;
    }

    /**
     * Replaces the group's previous sources in place, or adds the sources with the highest precedence if there were
     * none.
     */
    public void install(MutablePropertySources all) {
        List<PropertySource<?>> earlier = in(all, name).sources();
        // Insert a temporary composite first, so that all new values become visible to other threads atomically.
        CompositePropertySource whole = new CompositePropertySource(name + " [next]");
        sources.forEach(whole::addPropertySource);
        if (earlier.isEmpty()) {
            all.addFirst(whole);
        } else {
            all.addBefore(earlier.get(0).getName(), whole);
        }
        earlier.forEach(source -> all.remove(source.getName()));
        String last = whole.getName();
        for (PropertySource<?> source : sources) {
            all.addAfter(last, source);
            last = source.getName();
        }
        all.remove(whole.getName());
    }

    /** Returns the properties of all sources, including overridden ones. */
    public Stream<StoredProperty> properties() {
        return sources.stream().flatMap(StoredProperty::in);
    }
}
