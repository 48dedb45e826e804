package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.Credentials;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Tells the client where to connect. A bean of this type replaces the properties for endpoints, credentials and TLS.
 *
 * <p>The starter provides this bean for two kinds of Spring Boot service connection:
 *
 * <ul>
 *   <li>With Testcontainers, put {@code @ServiceConnection(name = "etcd")} on a {@code GenericContainer} that exposes
 *       port 2379.
 *   <li>With Docker Compose, publish port 2379 of a service whose image is {@code etcd}, {@code coreos/etcd} or
 *       {@code etcd-development/etcd}, from any registry. For another image, add the label
 *       {@code org.springframework.boot.service-connection: etcd}.
 * </ul>
 *
 * <p>This bean and {@code @DynamicPropertySource} take effect too late for {@code spring.config.import}. To combine an
 * import with a service connection, set {@code pinwheel.etcd.endpoints=embedded}. The import then starts out empty, and
 * the container's keys arrive with the first reload. That requires {@code spring-cloud-context}, and
 * {@code pinwheel.etcd.config.watch} must not be false.
 *
 * <p>The service connections are tested with stubs, without a container engine.
 */
public interface EtcdConnectionDetails extends ConnectionDetails {
    /**
     * Returns the endpoints as URLs or {@code host:port}. The latter uses HTTPS if there is an SSL bundle or an https
     * URL, and HTTP otherwise.
     */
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
