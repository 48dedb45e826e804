package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The properties of discovery and registration. IDEs show these descriptions.
 *
 * @param enabled Whether to find services in etcd, and to register there.
 * @param prefix Key prefix for all services. Must end with a slash.
 * @param outageGrace How long after an etcd outage to keep previously known instances whose keys have disappeared.
 * @param register Whether to register this instance while it accepts traffic.
 * @param name Name of this service. By default spring.application.name.
 * @param host Host at which others reach this instance. By default server.address, or else the address that
 *     spring.cloud.inetutils selects.
 * @param port Port at which others reach this instance. By default the web server's port.
 * @param secure Whether others must use TLS. By default true if server.ssl is set and enabled.
 * @param metadata Metadata to publish with this instance.
 * @param ttl How long the key stays after a crash. Below 12s, a short etcd outage can expire all instances before their
 *     callers have noticed the outage.
 * @param shutdownDelay How long this instance keeps serving after deleting its key, to give callers time to notice.
 */
@ConfigurationProperties(DiscoveryProperties.PREFIX)
public record DiscoveryProperties(
        boolean enabled,
        @DefaultValue("services/") String prefix,

        @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS)
        Duration outageGrace,

        @DefaultValue("true") boolean register,
        @Nullable String name,
        @Nullable String host,
        @Nullable Integer port,
        @Nullable Boolean secure,
        @DefaultValue Map<String, String> metadata,

        @DefaultValue("15s") @DurationUnit(ChronoUnit.SECONDS)
        Duration ttl,

        @DefaultValue("2s") @DurationUnit(ChronoUnit.SECONDS)
        Duration shutdownDelay) {
    public static final String PREFIX = "pinwheel.etcd.discovery";

    public DiscoveryProperties {
        require(prefix.endsWith("/"), "prefix", prefix, "a prefix that ends with a slash, such as services/");
        require(!outageGrace.isNegative(), "outage-grace", outageGrace, "0s or more");
        require(port == null || Instance.isPort(port), "port", port, "a port from 1 to 65535, or remove it");
        require(ttl.toSeconds() > 0, "ttl", ttl, "1s or more");
        require(!shutdownDelay.isNegative(), "shutdown-delay", shutdownDelay, "0s or more");
    }

    static void require(boolean isValid, String property, @Nullable Object value, String expected) {
        if (!isValid) {
            String name = PREFIX + "." + property;
            throw new SetupException(
                    name + " cannot be \"" + ServerText.printable(String.valueOf(value)) + "\".",
                    "Set " + name + " to " + expected + ".");
        }
    }
}
