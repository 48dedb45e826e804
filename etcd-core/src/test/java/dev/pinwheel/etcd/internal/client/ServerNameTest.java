package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.internal.explain.ConnectionFailures;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;

/** Tests how the client handles a custom TLS server name (T1.8). */
class ServerNameTest {

    /** A transport factory that reveals the configured server name by throwing it in an exception message. */
    private record ServerNameSpy(Set<Capability> capabilities) implements TransportFactory {
        @Override
        public String name() {
            return "spy";
        }

        @Override
        public Transport create(TransportConfig config) {
            throw new IllegalStateException("got " + config.serverName().orElse("none"));
        }
    }

    private static void build(Capability... capabilities) throws Exception {
        Tls tls = Tls.of(SSLContext.getDefault()).withServerName("etcd");
        EtcdClient.builder()
                .endpoints("https://127.0.0.1:1")
                .tls(tls)
                .transport(new ServerNameSpy(Set.of(capabilities)))
                .build()
                .close();
    }

    @Test
    void transportWithTheCapability_getsTheName() {
        assertThatThrownBy(() -> build(Capability.GRPC, Capability.SERVER_NAME)).hasMessage("got etcd");
    }

    @Test
    void transportWithoutTheCapability_isRefused() {
        assertThatThrownBy(() -> build(Capability.GRPC))
                .isInstanceOf(UnsupportedOptionException.class)
                .hasMessageContaining("\"spy\" does not support Tls.withServerName");
    }

    @Test
    void wrongCertificate_isExplainedByTheNameThatWasChecked() {
        URI uri = URI.create("https://127.0.0.1:1");
        TransportException failure =
                new TransportException(TransportException.Kind.TLS, true, "x", new SSLPeerUnverifiedException("x"));
        assertThat(ConnectionFailures.explain(uri, failure, false, Optional.empty(), Optional.empty()))
                .contains("for the host 127.0.0.1", "Tls.withServerName");
        assertThat(ConnectionFailures.explain(uri, failure, false, Optional.empty(), Optional.of("etcd")))
                .contains("for the server name etcd. Reissue");
    }
}
