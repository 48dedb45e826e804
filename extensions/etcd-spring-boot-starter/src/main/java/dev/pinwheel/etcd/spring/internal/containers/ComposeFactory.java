package dev.pinwheel.etcd.spring.internal.containers;

import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.ssl.SslBundle;

/** Connects the client to a Docker Compose service. */
final class ComposeFactory extends DockerComposeConnectionDetailsFactory<EtcdConnectionDetails> {
    ComposeFactory() {
        super(EtcdImages.NAMES.toArray(String[]::new));
    }

    @Override
    protected EtcdConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
        return new Details(source.getRunningService());
    }

    private static final class Details extends DockerComposeConnectionDetails implements EtcdConnectionDetails {
        private final RunningService service;

        Details(RunningService service) {
            super(service);
            this.service = service;
        }

        @Override
        @SuppressWarnings("removal") // Boot 4.1 lacks the overload that takes a protocol.
        public List<String> endpoints() {
            return EtcdImages.endpoints(service.host(), service.ports().get(EtcdImages.CLIENT_PORT));
        }

        @Override
        public Optional<SslBundle> sslBundle() {
            return Optional.ofNullable(getSslBundle(service));
        }
    }
}
