package dev.pinwheel.etcd.tests.tls;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A load balancer with no members closes connections during the TLS handshake. Each transport reports this differently,
 * and the core recognizes the failure by the types of its causes. {@link AddressMistakesTest} covers other TLS
 * failures.
 */
class ClosedHandshakeTest {
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create();

    @ParameterizedTest
    @EachTransport
    void waitForReady_afterClosedHandshakes_succeedsOnceAMemberIsUp(String transport) throws Exception {
        CountDownLatch failedAttempts = new CountDownLatch(3);
        ClientListener counter = new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                failedAttempts.countDown();
            }
        };
        try (EmbeddedEtcd etcd =
                        EmbeddedEtcd.builder().tls(AUTHORITY.serverTls()).start();
                RawServer closing = RawServer.plain(ClosedHandshakeTest::closeWithoutReset);
                Relay balancer = Relay.to(closing.uri("/"));
                EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints("https://127.0.0.1:" + balancer.port())
                        .tls(Tls.of(AUTHORITY.clientContext(), AUTHORITY.trustManager()))
                        .waitForReady()
                        .listener(counter)
                        .build()) {
            CompletableFuture<?> put = client.async().kv().put("foo", "bar");
            assertThat(failedAttempts.await(30, SECONDS))
                    .as("retries of %s", put)
                    .isTrue();
            assertThat(put).isNotDone();

            balancer.sendTo(etcd.endpoints().get(0));

            assertThat(put).succeedsWithin(30, SECONDS);
        }
    }

    /** Closes with FIN rather than RST, because every stack reports a reset as a plain socket error. */
    private static void closeWithoutReset(ServerConnection connection) throws IOException {
        connection.readByte();
        connection.shutdownOutput();
        connection.stall();
    }
}
