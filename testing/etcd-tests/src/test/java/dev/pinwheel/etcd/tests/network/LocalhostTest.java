package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.tck.server.Host;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import dev.pinwheel.etcd.tests.support.ApiStyle;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A server listens on one of the two addresses of localhost. The other address's refusal must change neither the
 * explanation of a failed write nor its outcome (F18.1).
 */
class LocalhostTest {
    private static final CertificateAuthority UNTRUSTED = CertificateAuthority.create();
    private static final RawScript CLOSING = ServerConnection::readByte;

    @ParameterizedTest
    @EachTransport
    void put_toLocalhost_failsAsItDoesAtTheServersAddress(String transport) throws Exception {
        assumeTrue(InetAddress.getAllByName("localhost").length == 2, "needs the POM's hosts file");
        TlsOptions tls = TlsOptions.of(UNTRUSTED.serverContext(UNTRUSTED.issue(CertificateSpec.server())));
        for (Host host : Host.IPV6.isAvailable() ? List.of(Host.IPV4, Host.IPV6) : List.of(Host.IPV4)) {
            check(transport, () -> RawServer.tls(host, tls, CLOSING, false), "not issued by a trusted CA");
            check(transport, () -> RawServer.plain(host, CLOSING, false), "the connection was lost");
        }
    }

    /** For a server on ::1, also reserves its port on 127.0.0.1, where another test's server could be listening. */
    private static void check(String transport, Supplier<RawServer> start, String explanation) throws IOException {
        InetAddress ipv4 = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        try (RawServer server = start.get();
                ServerSocket peer = new ServerSocket(0, 1, ipv4);
                Socket reservation = new Socket()) {
            URI uri = server.uri("");
            if (!uri.getHost().equals("127.0.0.1")) {
                reservation.bind(new InetSocketAddress(ipv4, uri.getPort()));
                reservation.connect(peer.getLocalSocketAddress()); // On macOS, a port that is only bound stays silent.
            }
            assertSameFailures(transport, uri, explanation);
        } catch (BindException taken) {
            check(transport, start, explanation);
        }
    }

    private static void assertSameFailures(String transport, URI server, String explanation) {
        URI localhost = URI.create(server.getScheme() + "://localhost:" + server.getPort());

        assertThat(failuresOf(transport, localhost))
                .as("%s for a server at %s", transport, server)
                .isEqualTo(failuresOf(transport, server))
                .allSatisfy(failure -> assertThat(failure).contains(explanation));
    }

    private static List<String> failuresOf(String transport, URI endpoint) {
        List<String> failures = new ArrayList<>();
        try (EtcdClient v3 = V3Clients.builder()
                .transport(transport)
                .endpoints(endpoint.toString())
                .build()) {
            failures.add(failureOf(() -> v3.kv().put("foo", "bar"), endpoint));
        }
        for (ApiStyle style : Transports.ALL.contains(transport) ? ApiStyle.values() : new ApiStyle[0]) {
            try (EtcdV2Client v2 = Transports.client()
                    .transport(transport)
                    .endpoints(endpoint.toString())
                    .build()) {
                failures.add(failureOf(() -> style.keys(v2).set("/foo", "bar"), endpoint));
            }
        }
        return failures;
    }

    private static String failureOf(ThrowingCallable write, URI endpoint) {
        ClusterException failure = catchThrowableOfType(ClusterException.class, write);
        return failure.outcome() + ": " + String.valueOf(failure.getMessage()).replace(endpoint.getHost(), "HOST");
    }
}
