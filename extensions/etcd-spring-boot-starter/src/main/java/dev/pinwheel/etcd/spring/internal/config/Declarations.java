package dev.pinwheel.etcd.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * The entries of {@code spring.config.import} in all active property sources. Boot loads a repeated import only for the
 * first declaration that it finds, and it finds those in profile-specific files last, although they take precedence.
 */
final class Declarations {
    private final Environment environment;
    private final List<ConfigDataLocation> byPrecedence = new ArrayList<>();

    Declarations(Environment environment) {
        this.environment = environment;
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            List<String> entries =
                    new ArrayList<>(new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment))
                            .bind("spring.config.import", Bindable.listOf(String.class))
                            .orElse(List.of()));
            // A later import overrides an earlier one.
            entries.reversed().stream()
                    .filter(entry -> entry.contains(ImportLocation.SCHEME))
                    .map(ConfigDataLocation::of)
                    .forEach(byPrecedence::add);
        }
    }

    /**
     * Returns the declaration that decides whether an import is optional.
     *
     * @param loaded the spellings of one import that Boot has loaded, highest precedence first
     */
    ConfigDataLocation winner(List<ConfigDataLocation> loaded) {
        List<String> spellings = loaded.stream()
                .map(location -> environment.resolvePlaceholders(location.getValue()))
                .toList();
        return byPrecedence.stream()
                .filter(location -> spellings.contains(location.getValue()))
                .findFirst()
                .orElse(loaded.get(0)); // For example, it comes from spring.config.additional-location.
    }
}
