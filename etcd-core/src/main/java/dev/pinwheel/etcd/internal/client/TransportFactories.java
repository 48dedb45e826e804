package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the transports on the class path or module path, and chooses one. */
final class TransportFactories {
    private static final String ARTIFACTS =
            "dev.pinwheel.etcd:etcd-transport-apache, etcd-transport-okhttp or etcd-transport-jetty";
    private static final String FAT_JAR_ADVICE = ". In a fat jar, merge the files in META-INF/services";
    private static final String DEPENDENCY_ADVICE = "Add a dependency on " + ARTIFACTS
            + ", or on etcd-transport-jdk if you only need the v3 API" + FAT_JAR_ADVICE;
    private static final String FALLBACK = "jdk";

    private TransportFactories() {}

    /** Finds transports with the context class loader, falling back to this class's own loader if there are none. */
    static List<TransportFactory> onPath() {
        List<TransportFactory> found = new ArrayList<>();
        addUsable(Thread.currentThread().getContextClassLoader(), found);
        if (found.isEmpty()) {
            addUsable(TransportFactories.class.getClassLoader(), found);
        }
        return List.copyOf(found);
    }

    /**
     * Adds a loader's transports, skipping any that belong to another copy of Pinwheel, for example in a plugin's host.
     */
    private static void addUsable(@Nullable ClassLoader loader, List<TransportFactory> found) {
        Iterator<TransportFactory> all =
                ServiceLoader.load(TransportFactory.class, loader).iterator();
        while (true) {
            try {
                if (!all.hasNext()) {
                    return;
                }
                found.add(all.next());
            } catch (ServiceConfigurationError unusable) {
                if (!String.valueOf(unusable.getMessage()).endsWith("not a subtype")) {
                    throw unusable;
                }
            }
        }
    }

    /**
     * Returns the only transport. The JDK transport is ignored if there is another one, because a library may pull it
     * in transitively, and that must not affect the application's choice.
     *
     * @throws IllegalStateException if there is none or more than one; the message lists the jars and how to fix it
     */
    static TransportFactory only(List<TransportFactory> factories) {
        if (factories.isEmpty()) {
            throw new IllegalStateException("no etcd transport on the class path or module path. " + DEPENDENCY_ADVICE);
        }
        List<TransportFactory> declared = factories.stream()
                .filter(factory -> !factory.name().equals(FALLBACK))
                .toList();
        if (declared.size() > 1) {
            throw new IllegalStateException(
                    declared.size() + " etcd transports on the class path or module path: " + describe(declared)
                            + ". Remove all but one of these dependencies, or choose one in the builder: transport(\""
                            + declared.get(0).name() + "\")");
        }
        return declared.isEmpty() ? factories.get(0) : declared.get(0);
    }

    /**
     * Returns the transport with this name.
     *
     * @throws IllegalStateException if there is none of that name; the message says which there are
     */
    static TransportFactory named(String name, List<TransportFactory> factories) {
        return factories.stream()
                .filter(factory -> factory.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no etcd transport named \"" + name
                        + "\" on the class path or module path. "
                        + (factories.isEmpty()
                                ? "No transports were found. " + DEPENDENCY_ADVICE
                                : "Found " + describe(factories) + FAT_JAR_ADVICE)));
    }

    /**
     * Checks that a transport can carry the v3 API.
     *
     * @throws IllegalStateException if it cannot; the message names those that can
     */
    static void requireGrpc(TransportFactory factory) {
        if (!factory.capabilities().contains(Capability.GRPC)) {
            throw new IllegalStateException("the transport \"" + factory.name()
                    + "\" does not support the v3 API because it lacks the GRPC capability. Use "
                    + ARTIFACTS
                    + " instead. Alternatively, add etcd-transport-jdk and"
                    + " choose it with transport(\"jdk\"), or use the v2 API");
        }
    }

    private static String describe(List<TransportFactory> factories) {
        return factories.stream()
                .map(factory -> "\"" + factory.name() + "\" (" + jarOf(factory) + ")")
                .collect(Collectors.joining(" and "));
    }

    private static String jarOf(TransportFactory factory) {
        CodeSource source = factory.getClass().getProtectionDomain().getCodeSource();
        if (source == null || source.getLocation() == null) {
            return factory.getClass().getName();
        }
        return source.getLocation().getPath();
    }
}
