package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.Credentials;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Where the client connects. A bean of this type replaces the properties for endpoints, credentials and TLS.
 *
 * <p>The starter provides such a bean for two kinds of Boot's service connections:
 *
 * <ul>
 *   <li>With Testcontainers, put {@code @ServiceConnection(name = "etcd")} on a {@code GenericContainer} that exposes
 *       port 2379.
 *   <li>With Docker Compose, publish port 2379 of a service whose image is {@code etcd}, {@code coreos/etcd} or
 *       {@code etcd-development/etcd}, from any registry. For another image, add the label
 *       {@code org.springframework.boot.service-connection: etcd}.
 * </ul>
 *
 * <p>This bean and {@code @DynamicPropertySource} come too late for an import of configuration. So set
 * {@code pinwheel.etcd.endpoints=embedded} beside a service connection. The import then starts without keys, and the
 * reload brings the keys of the container.
 *
 * <p>The service connections are tested with stubs, without a container engine.
 */
public interface EtcdConnectionDetails extends ConnectionDetails {
    /** Returns URLs, or {@code host:port}, which means https with an SSL bundle and http without one. */
    List<String> endpoints();

    /** Returns the credentials for a cluster with authentication. */
    default Optional<Credentials> credentials() {
        return Optional.empty();
    }

    /** Returns the certificates for https. */
    default Optional<SslBundle> sslBundle() {
        return Optional.empty();
    }
}
