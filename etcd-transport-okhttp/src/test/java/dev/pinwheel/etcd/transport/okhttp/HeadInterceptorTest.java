package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests responses that OkHttp would normally handle itself, such as redirects, and malformed ones that it would accept.
 */
class HeadInterceptorTest {
    private final Fixture fixture = OkHttpFixtures.fixture();

    @AfterEach
    void close() throws InterruptedException {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 301, 302, 303, 307, 308, 401, 407, 408, 421, 429, 503})
    void anyStatus_isReported_andNotActedOn(int status) throws Exception {
        // T6.1, T3.3
        RawServer server = fixture.plain(answering("HTTP/1.1 " + status + " Any\r\nA: 1\r\nRetry-After: 0\r\n"
                + "Location: /elsewhere\r\nWWW-Authenticate: Basic realm=x\r\nProxy-Authenticate: Basic realm=x\r\n"
                + "a: 2\r\nContent-Length: 2\r\n\r\nhm"));
        RecordingListener listener = fixture.execute(fixture.transport(), put(server.uri("/"), "value=1"));
        assertThat(listener.awaitBody()).isEqualTo("hm");
        assertThat(listener.awaitHead().status()).isEqualTo(status);
        assertThat(listener.awaitHead().headers().first("Retry-After")).contains("0");
        assertThat(listener.awaitHead().headers().all("A")).containsExactly("1", "2");
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void interimResponses_areSkipped() throws Exception {
        // T3.2
        RawServer server =
                fixture.plain(answering("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n"
                        + "\r\nHTTP/1.1 199 Odd\r\n\r\n" + ok("x")));
        RecordingListener listener = fixture.execute(fixture.transport(), get(server.uri("/")));
        assertThat(listener.awaitBody()).isEqualTo("x");
        assertThat(listener.awaitHead().headers().first("Link")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\r\nContent-Length: -5\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: many\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 9999999999999999999\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nxx",
                "HTTP/1.1 200 OK\r\nno colon here\r\n\r\n",
                "HTTP/1.1 204 No Content\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n",
                "SSH-2.0-OpenSSH_9.2\r\n\r\n",
            })
    void malformedHead_failsWithProtocol_andClosesConnection(String answer) throws Exception {
        // T5.2
        RawServer server = fixture.plain(answeringAndStalling(answer));
        TransportException failure = fixture.execute(fixture.transport(), put(server.uri("/"), "value=1"))
                .awaitFailure();
        assertThat(failure.kind()).as(failure.toString()).isEqualTo(Kind.PROTOCOL);
        assertThat(failure.requestNotSent()).isFalse();
        assertThat(failure.getCause()).isNotNull();
        fixture.timeouts().await(server.ended(), "the server sees the end");
    }

    @Test
    void endlessHead_failsWithProtocol() throws Exception {
        // T5.2
        String line = "X-Filler: " + "x".repeat(1000) + "\r\n";
        RawServer server = fixture.plain(connection -> {
            connection.readRequest();
            connection.write("HTTP/1.1 200 OK\r\n");
            while (true) {
                connection.write(line);
            }
        });
        TransportException failure =
                fixture.execute(fixture.transport(), get(server.uri("/"))).awaitFailure();
        assertThat(failure.kind()).as(failure.toString()).isEqualTo(Kind.PROTOCOL);
    }

    @Test
    void malformedChunk_isProtocol_truncatedOneConnectionLost() throws Exception {
        // T5.2
        assertThat(kindAfter("zz\r\nabc\r\n0\r\n\r\n")).isEqualTo(Kind.PROTOCOL);
        assertThat(kindAfter("9\r\nabc")).isEqualTo(Kind.CONNECTION_LOST);
        assertThat(kindAfter("3\r\nabc\r\n")).isEqualTo(Kind.CONNECTION_LOST);
    }

    private Kind kindAfter(String body) throws InterruptedException {
        RawServer server = fixture.plain(connection -> {
            connection.readRequest();
            connection.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + body);
        });
        return fixture.execute(fixture.transport(), get(server.uri("/")))
                .awaitFailure()
                .kind();
    }

    @Test
    void status304_isComplete_whateverItsLengthHeader() throws Exception {
        // T3.11
        RawServer server = fixture.plain(
                answeringAndStalling("HTTP/1.1 304 Not Modified\r\nContent-Length: 5\r\nETag: x\r\n\r\n"));
        RecordingListener listener = fixture.execute(fixture.transport(), get(server.uri("/")));
        assertThat(listener.awaitBody()).isEmpty();
        assertThat(listener.awaitHead().status()).isEqualTo(304);
    }
}
