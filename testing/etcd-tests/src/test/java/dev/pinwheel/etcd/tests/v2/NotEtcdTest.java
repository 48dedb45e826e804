package dev.pinwheel.etcd.tests.v2;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the errors that a client reports when its endpoint is not an etcd server. */
class NotEtcdTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "text/html | <html><h1>It works!</h1></html> | text/html); the body starts with: <html><h1>It works!",
                "application/json | '' | an empty body",
                "application/json | {\"status\":\"ok\"} | JSON without a node",
            })
    void serverThatIsNotEtcd_isReportedWithItsResponse(String contentType, String body, String message) {
        String response = "HTTP/1.1 200 OK\r\nX-Etcd-Index: 1\r\nContent-Type: " + contentType + "\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        try (RawServer server = serverThatSends(response);
                EtcdV2Client etcd = client(server)) {
            InvalidResponseException invalid = catchThrowableOfType(
                    InvalidResponseException.class, () -> etcd.keys().get("/foo"));

            assertThat(invalid).hasMessageContaining(server.uri("") + " responded to GET /v2/keys/foo");
            assertThat(invalid).hasMessageContaining(message);
            assertThat(invalid.status()).isEqualTo(200);
        }
    }

    @Test
    void serverWithoutHttp_isReportedAsInvalid() {
        try (RawServer server = serverThatSends("220 smtp.example ESMTP ready\r\n\r\n");
                EtcdV2Client etcd = client(server)) {
            assertThatThrownBy(() -> etcd.keys().get("/foo"))
                    .isInstanceOf(InvalidResponseException.class)
                    .hasMessageContaining("something that is not HTTP");
        }
    }

    @Test
    void truncatedResponse_isFailure() { // F4
        String body = "{\"action\":\"get\",\"node\":{\"key\":\"/foo\",\"value\":\"bar\"}}";
        String response = "HTTP/1.1 200 OK\r\nX-Etcd-Index: 1\r\nContent-Length: " + (body.length() + 10) + "\r\n\r\n";
        try (RawServer server = serverThatSends(response + body);
                EtcdV2Client etcd = client(server)) {
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> etcd.keys().get("/foo"));

            assertThat(failed.failures()).singleElement().isInstanceOf(EndpointFailure.Interrupted.class);
        }
    }

    @Test
    void deadline_closesConnection() { // F12
        try (RawServer server = RawServer.plain(Scripts.silent());
                EtcdV2Client etcd = client(server)) {
            EtcdV2Client hurried = etcd.withDeadline(Duration.ofMillis(300));
            AtomicInteger calls = new AtomicInteger();

            // Retry, because on a slow machine the deadline can expire before the request is sent.
            await().until(() -> {
                String key = "/foo" + calls.incrementAndGet();
                assertThatThrownBy(() -> hurried.keys().get(key)).isInstanceOf(DeadlineExceededException.class);
                return server.hasSeen("/v2/keys" + key);
            });

            await().until(() -> server.openConnections() == 0);
        }
    }

    @Test
    void invalidKey_isRefusedBeforeConnecting() { // E6
        try (RawServer server = serverThatSends("");
                EtcdV2Client etcd = client(server)) {
            for (String key : new String[] {"", " ", "/a/../b", "/\ud800"}) {
                assertThatThrownBy(() -> etcd.keys().set(key, "bar")).isInstanceOf(IllegalArgumentException.class);
            }
            assertThat(server.requests()).isEmpty();
        }
    }

    private static EtcdV2Client client(RawServer server) {
        return Transports.client().endpoints(server.uri("").toString()).build();
    }

    /** Starts a server that replies to any request with the given raw response, and then closes the connection. */
    private static RawServer serverThatSends(String response) {
        return RawServer.plain(connection -> {
            connection.readRequest();
            connection.write(response);
        });
    }
}
