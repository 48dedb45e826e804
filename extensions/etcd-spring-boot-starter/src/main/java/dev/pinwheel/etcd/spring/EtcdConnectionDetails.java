package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.Credentials;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/** Where the client connects. A bean of this type replaces the properties for endpoints, credentials and TLS. */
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
