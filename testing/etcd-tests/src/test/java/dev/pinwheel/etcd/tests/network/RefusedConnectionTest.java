package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every transport reports why it could not connect, however its HTTP library wraps the error. */
class RefusedConnectionTest {
    @ParameterizedTest
    @EachTransport
    void get_fromStoppedMembers_reportsTheRefusal(String transport) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(2);
                EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints(etcd.endpoints())
                        .build()) {
            etcd.members().forEach(EmbeddedMember::kill);

            assertThatThrownBy(() -> client.kv().get("k")).hasMessageContaining("Connection refused");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("other-transports")
    void get_throughStoppedProxy_reportsTheRefusalAndTheProxy(ProxySetup setup) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(3)) {
            EmbeddedMember stopped = etcd.members().get(2);
            stopped.kill();
            TransportFactory transport = setup.factory(stopped.uri().getPort());
            List<URI> endpoints = etcd.endpoints().subList(0, 2);

            assertThatThrownBy(() -> get(setup, transport, endpoints))
                    .hasMessageContainingAll(
                            "Connection refused (via proxy ",
                            ":" + stopped.uri().getPort() + ")");
        }
    }

    @ParameterizedTest // E11.2
    @EnumSource
    @Tag("other-transports")
    void get_throughRejectingProxy_reportsTheProxysReason(ProxySetup setup) {
        for (int status : new int[] {403, 407}) {
            boolean isSocks = setup.uses("SOCKS");
            try (RawServer server = RawServer.plain(Scripts.silent());
                    RawServer proxy =
                            RawServer.plain(isSocks ? Tunnels.socksRejecting() : Tunnels.httpRejecting(status))) {
                TransportFactory transport = setup.factory(proxy.uri("").getPort());
                String reason = isSocks ? "not allowed" : "(status|CONNECT:) " + status + "|authenticate with proxy";
                for (String scheme : List.of("http://", "https://")) {
                    List<URI> endpoints = List.of(URI.create(scheme + server.authority()));

                    assertThatThrownBy(() -> get(setup, transport, endpoints))
                            .message()
                            .containsPattern(reason)
                            .doesNotContain("connection was lost", "TLS", "gRPC");
                }
            }
        }
    }

    private static void get(ProxySetup setup, TransportFactory transport, List<URI> endpoints) {
        if (setup.uses("HTTP2")) {
            try (EtcdClient client = V3Clients.builder()
                    .transport(transport)
                    .endpoints(endpoints)
                    .build()) {
                client.kv().get("k");
            }
            return;
        }
        try (EtcdV2Client client =
                EtcdV2Client.builder().transport(transport).endpoints(endpoints).build()) {
            if (setup.uses("ON_CALLER")) {
                client.keys().get("/k");
            } else {
                client.async().keys().get("/k").join();
            }
        }
    }
}
