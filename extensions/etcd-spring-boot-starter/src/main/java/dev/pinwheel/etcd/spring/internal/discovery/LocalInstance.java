package dev.pinwheel.etcd.spring.internal.discovery;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Determines the name, address and metadata that this application registers. */
final class LocalInstance {
    /** Loaded by name, because this class is only present if the application has a web server. */
    private static final String SSL_SETTINGS = "org.springframework.boot.web.server.Ssl";

    private final DiscoveryProperties properties;
    private final Environment environment;
    private final String name;
    private final String host;
    private final boolean isSecure;

    /** Validates the settings that are known before the web server starts. */
    LocalInstance(DiscoveryProperties properties, Environment environment) {
        this.properties = properties;
        this.environment = environment;
        Binder binder = Binder.get(environment);
        name = given(properties.name()).orElseGet(() -> environment.getProperty("spring.application.name", ""));
        DiscoveryProperties.require(
                !name.isBlank() && !name.contains("/"),
                "name",
                name,
                "a name without a slash (the default is spring.application.name)");
        String plainHost = given(properties.host()).orElseGet(() -> ownAddress(binder));
        host = plainHost.contains(":") && !plainHost.startsWith("[") ? "[" + plainHost + "]" : plainHost;
        DiscoveryProperties.require(
                EndpointFormat.isHost(host), "host", plainHost, "a hostname or IP address, without a scheme or port");
        isSecure = Objects.requireNonNullElseGet(properties.secure(), () -> serverHasTls(binder));
    }

    /** Returns the instance with its current ports, or empty if no port is configured and no web server is running. */
    Optional<Instance> find() {
        return Optional.ofNullable(properties.port())
                .or(() -> port("local.server.port"))
                .map(port -> new Instance(name, host + ":" + port, host, port, metadata()));
    }

    private Map<String, String> metadata() {
        Map<String, String> metadata = new HashMap<>();
        if (isSecure) {
            metadata.put(Instance.SECURE, "true");
        }
        Optional<Integer> management = port("local.management.port");
        if (management.isPresent() && !management.equals(port("local.server.port"))) {
            metadata.put("management.port", management.get().toString());
        }
        metadata.putAll(properties.metadata());
        return metadata;
    }

    private Optional<Integer> port(String property) {
        return Optional.ofNullable(environment.getProperty(property, Integer.class))
                .filter(Instance::isPort);
    }

    private static Optional<String> given(@Nullable String value) {
        return Optional.ofNullable(value).filter(StringUtils::hasText);
    }

    /** Returns an IP address rather than a host name, because Kubernetes pods cannot resolve each other's names. */
    private static String ownAddress(Binder binder) {
        InetAddress address = binder.bind("server.address", InetAddress.class).orElse(null);
        if (address == null || address.isAnyLocalAddress()) {
            address = addressOfNetwork(binder);
        }
        // Strip the IPv6 zone ID, which is only meaningful on this machine.
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    private static InetAddress addressOfNetwork(Binder binder) {
        try (InetUtils network =
                new InetUtils(binder.bindOrCreate(InetUtilsProperties.PREFIX, InetUtilsProperties.class))) {
            InetAddress address =
                    Objects.requireNonNullElse(network.findFirstNonLoopbackAddress(), InetAddress.getLoopbackAddress());
            if (address.isLoopbackAddress()) {
                LogFactory.getLog(LocalInstance.class)
                        .warn("found only the loopback address " + address.getHostAddress()
                                + ", which other machines cannot reach. Set " + DiscoveryProperties.PREFIX + ".host");
            }
            return address;
        }
    }

    /**
     * Follows Boot's rule: any recognized {@code server.ssl} property enables TLS, unless {@code server.ssl.enabled} is
     * false.
     */
    private static boolean serverHasTls(Binder binder) {
        Bindable<?> settings = ClassUtils.isPresent(SSL_SETTINGS, null)
                ? Bindable.of(ClassUtils.resolveClassName(SSL_SETTINGS, null))
                : Bindable.mapOf(String.class, Object.class);
        return binder.bind("server.ssl.enabled", Boolean.class)
                .orElseGet(() -> binder.bind("server.ssl", settings).isBound());
    }
}
