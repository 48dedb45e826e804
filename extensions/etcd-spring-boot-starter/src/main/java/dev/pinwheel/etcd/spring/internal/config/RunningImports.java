package dev.pinwheel.etcd.spring.internal.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/**
 * Gives a running application's imported values to the bootstrap application that a Spring Cloud refresh starts. That
 * application must not read etcd itself, because Spring Cloud copies its sources over the running ones, unchecked.
 */
public final class RunningImports {
    private static final String SOURCE = "etcdRunningImports";

    /** The source by which Spring Cloud marks the environment of a refresh. */
    private static final String REFRESH_ARGS = "refreshArgs";

    private final Imports imports;
    private final PropertySources sources;

    public RunningImports(Imports imports, PropertySources sources) {
        this.imports = imports;
        this.sources = sources;
    }

    /** Returns an empty source that carries this object, because only sources are passed to a refresh. */
    public PropertySource<?> asSource() {
        return new EnumerablePropertySource<>(SOURCE, this) {
            @Override
            public String[] getPropertyNames() {
                return new String[0];
            }

            @Override
            public @Nullable Object getProperty(String name) {
                return null;
            }
        };
    }

    /** Returns an import's current sources, if {@code all} belongs to a refresh of an application that reloads it. */
    static Optional<SourceGroup> find(String name, PropertySources all) {
        PropertySource<?> carrier = all.contains(REFRESH_ARGS) ? all.get(SOURCE) : null;
        if (carrier == null || !(carrier.getSource() instanceof RunningImports running)) {
            return Optional.empty();
        }
        return running.imports.in(running.sources).stream()
                .filter(group -> group.name().equals(name))
                .findFirst();
    }
}
