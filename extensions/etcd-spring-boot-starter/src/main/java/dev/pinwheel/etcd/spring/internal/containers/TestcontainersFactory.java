package dev.pinwheel.etcd.spring.internal.containers;

import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Connects the client to a container with {@code @ServiceConnection}. */
final class TestcontainersFactory extends ContainerConnectionDetailsFactory<Container<?>, EtcdConnectionDetails> {
    TestcontainersFactory() {
        super(EtcdImages.NAMES);
    }

    @Override
    protected EtcdConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements EtcdConnectionDetails {
        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public List<String> endpoints() {
            return EtcdImages.endpoints(getContainer().getHost(), getContainer().getMappedPort(EtcdImages.CLIENT_PORT));
        }

        @Override
        public Optional<SslBundle> sslBundle() {
            return Optional.ofNullable(getSslBundle());
        }
    }
}
