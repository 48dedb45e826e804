package dev.pinwheel.etcd.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.embedded.wire.server.RawClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a TLS-enabled cluster with the JDK's HTTP client. */
final class ClusterOverTlsTest {
    private final CertificateAuthority authority = CertificateAuthority.create();

    @Test
    void members_areReachableByBothHostNames() throws Exception {
        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().members(2).tls(authority.serverTls()).start()) {
            for (URI uri : etcd.endpoints()) {
                assertThat(uri).hasScheme("https").hasHost("127.0.0.1");
                assertThat(get(authority.clientContext(), uri, "/version").statusCode())
                        .isEqualTo(200);
                URI byName = URI.create("https://localhost:" + uri.getPort());
                assertThat(get(authority.clientContext(), byName, "/version").statusCode())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void membersAndMachines_haveHttpsUrls() throws Exception {
        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().members(2).tls(authority.serverTls()).start()) {
            URI uri = etcd.endpoints().get(0);
            String machines =
                    etcd.endpoints().stream().map(URI::toString).sorted().collect(Collectors.joining(", "));

            assertThat(get(authority.clientContext(), uri, "/v2/machines").body())
                    .isEqualTo(machines);
            assertThat(get(authority.clientContext(), uri, "/v2/members").body())
                    .contains("\"clientURLs\":[\"" + uri + "\"]");
        }
    }

    @Test
    void mutualTls_refusesUnknownClients() throws Exception {
        SSLContext known = authority.clientContext(authority.issue(CertificateSpec.client("alice")));
        SSLContext expired = authority.clientContext(
                authority.issue(CertificateSpec.client("alice").expired()));
        SSLContext unknown =
                authority.clientContext(CertificateAuthority.create().issue(CertificateSpec.client("alice")));
        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().tls(authority.mutualTls()).start()) {
            URI uri = etcd.endpoints().get(0);

            assertThat(get(known, uri, "/version").statusCode()).isEqualTo(200);
            assertThatThrownBy(() -> get(authority.clientContext(), uri, "/version"))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> get(unknown, uri, "/version")).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> get(expired, uri, "/version")).isInstanceOf(IOException.class);
            assertThat(etcd.journal().entries()).hasSize(1);
        }
    }

    // The expected responses match etcd 3.4.23 running with --client-cert-auth.
    @Test
    @Tag("slow")
    void mutualTls_withAuth_usesCommonNameAsUser() throws Exception {
        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().tls(authority.mutualTls()).start()) {
            URI uri = etcd.endpoints().get(0);
            SSLContext root = client("root");
            put(root, uri, "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"r\"}");
            put(root, uri, "/v2/auth/users/alice", "{\"user\":\"alice\",\"password\":\"a\",\"roles\":[\"writer\"]}");
            put(root, uri, "/v2/auth/roles/writer", role("writer", "/alice/*"));
            put(root, uri, "/v2/auth/roles/guest", role("guest", "/guest/*"));
            assertThat(put(root, uri, "/v2/auth/enable", "")).isEqualTo(200);

            assertThat(put(client("alice"), uri, "/v2/keys/alice/x", "")).isEqualTo(201);
            assertThat(put(client("alice"), uri, "/v2/keys/guest/x", "")).isEqualTo(401);
            assertThat(put(client("nobody"), uri, "/v2/keys/alice/x", "")).isEqualTo(401);
            assertThat(put(client("nobody"), uri, "/v2/keys/guest/x", "")).isEqualTo(201);
            assertThat(get(root, uri, "/v2/auth/users").statusCode()).isEqualTo(200);
            assertThat(get(client("alice"), uri, "/v2/auth/users").statusCode()).isEqualTo(401);
            assertThat(get(client("nobody"), uri, "/v2/auth/users").statusCode())
                    .isEqualTo(401);
            HttpRequest wrongPassword = HttpRequest.newBuilder(uri.resolve("/v2/keys/alice/x"))
                    .header("Authorization", "Basic YWxpY2U6d3Jvbmc=")
                    .build();
            assertThat(send(client("alice"), wrongPassword).statusCode()).isEqualTo(401);
        }
    }

    @Test
    @Tag("slow")
    void invalidServerCertificate_isRefusedByClient() {
        SSLContext elsewhere = authority.serverContext(authority.issue(CertificateSpec.server("elsewhere.test")));
        SSLContext expired =
                authority.serverContext(authority.issue(CertificateSpec.server().expired()));
        SSLContext unknown =
                authority.serverContext(CertificateAuthority.create().issue(CertificateSpec.server()));
        for (SSLContext bad : new SSLContext[] {elsewhere, expired, unknown}) {
            ServerTls tls = new ServerTls(bad, ServerTls.ClientAuth.NONE);
            try (EmbeddedEtcd etcd = EmbeddedEtcd.builder().tls(tls).start()) {
                assertThatThrownBy(() ->
                                get(authority.clientContext(), etcd.endpoints().get(0), "/version"))
                        .isInstanceOf(SSLHandshakeException.class);
            }
        }
    }

    @Test
    void restartsAndFaults_workOverTls() throws Exception {
        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().tls(authority.serverTls()).start()) {
            EmbeddedMember member = etcd.members().get(0);
            member.kill();
            member.restart();
            etcd.faults().next(1).inject(Fault.resetAfterApplying());
            SSLContext context = authority.clientContext();
            try (RawClient client = new RawClient(context.getSocketFactory()
                    .createSocket(member.uri().getHost(), member.uri().getPort()))) {
                client.put("/v2/keys/k", "value=x");
                assertThat(client.rest()).isEqualTo("<reset>");
            }
            assertThat(get(context, member.uri(), "/v2/keys/k").statusCode()).isEqualTo(200);
            assertThat(etcd.journal().applied(Requests.any())).hasSize(1);
        }
    }

    private SSLContext client(String commonName) {
        return authority.clientContext(authority.issue(CertificateSpec.client(commonName)));
    }

    private static String role(String name, String pattern) {
        return "{\"role\":\"%s\",\"permissions\":{\"kv\":{\"read\":[\"%s\"],\"write\":[\"%s\"]}}}"
                .formatted(name, pattern, pattern);
    }

    private static int put(SSLContext context, URI uri, String path, String json)
            throws IOException, InterruptedException {
        return send(
                        context,
                        HttpRequest.newBuilder(uri.resolve(path))
                                .header("Content-Type", "application/json")
                                .PUT(BodyPublishers.ofString(json))
                                .build())
                .statusCode();
    }

    private static HttpResponse<String> get(SSLContext context, URI uri, String path)
            throws IOException, InterruptedException {
        return send(
                context,
                HttpRequest.newBuilder(uri.resolve(path)).timeout(Waits.LIMIT).build());
    }

    private static HttpResponse<String> send(SSLContext context, HttpRequest request)
            throws IOException, InterruptedException {
        HttpClient client = HttpClient.newBuilder().sslContext(context).build();
        return client.send(request, BodyHandlers.ofString());
    }
}
