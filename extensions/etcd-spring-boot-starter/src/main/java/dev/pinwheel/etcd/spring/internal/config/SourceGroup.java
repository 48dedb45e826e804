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
 * Property sources that stand together in an environment, and are replaced together. The first overrides the others.
 *
 * @param name the name of each source, or its start before a space and a bracket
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

    /** Returns a copy of an environment with other groups. It has no random values, which differ at each read. */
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

    /** Puts the sources in the place of the group's earlier ones, or else first. */
    public void install(MutablePropertySources all) {
        List<PropertySource<?>> earlier = in(all, name).sources();
        // Gives other threads all new values in one step.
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

    /** Returns the properties of all sources, with the overridden ones. */
    public Stream<StoredProperty> properties() {
        return sources.stream().flatMap(StoredProperty::in);
    }
}
