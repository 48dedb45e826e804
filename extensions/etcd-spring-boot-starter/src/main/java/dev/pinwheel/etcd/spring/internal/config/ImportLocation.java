package dev.pinwheel.etcd.spring.internal.config;

import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.MapPropertySource;

/**
 * An {@code etcd:…} entry in {@code spring.config.import}.
 *
 * <p>The loader only marks the import's position among the property sources, and {@link ImportListener} reads the keys
 * later. This is because Boot loads an import before profile-specific files and other imports, which may supply the
 * endpoints or password.
 */
final class ImportLocation extends ConfigDataResource {
    static final String SCHEME = "etcd:";

    private final ConfigDataLocation location;

    private ImportLocation(ConfigDataLocation location) {
        this.location = location;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ImportLocation that && location.equals(that.location);
    }

    @Override
    public int hashCode() {
        return location.hashCode();
    }

    @Override
    public String toString() {
        return location.toString();
    }

    /**
     * An empty placeholder for an import. Its name differs from the real property source's name, so that a Spring Cloud
     * refresh cannot overwrite the real source with a new, empty marker.
     */
    static final class Marker extends MapPropertySource {
        final ConfigDataLocation location;

        Marker(ConfigDataLocation location) {
            super("import of " + location, Map.of());
            this.location = location;
        }
    }

    static final class Resolver implements ConfigDataLocationResolver<ImportLocation> {
        @Override
        public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
            return location.hasPrefix(SCHEME);
        }

        @Override
        public List<ImportLocation> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
            return List.of(new ImportLocation(location));
        }
    }

    static final class Loader implements ConfigDataLoader<ImportLocation> {
        @Override
        public ConfigData load(ConfigDataLoaderContext context, ImportLocation resource) {
            return new ConfigData(List.of(new Marker(resource.location)));
        }
    }
}
