package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that stale pooled connections are not reused (T4.5, T5.3, T6.1, T7.4). */
class StaleConnectionTest {
    private static final int TRIES = 5;

    private final Fixture fixture = OkHttpFixtures.fixture();
    private final Semaphore mayEnd = new Semaphore(0);
    private final Semaphore hasSpoken = new Semaphore(0);
    private final Queue<Thread> scripts = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() throws InterruptedException {
        fixture.close();
    }

    /**
     * OkHttp reads both responses into its buffer, so checking the socket for unread bytes would miss the second one.
     */
    @Test
    void surplusResponse_isNotTakenForTheNext() throws Exception {
        RawServer server = fixture.plain(answering(ok("asked") + ok("surplus")));
        Transport transport = transport();
        for (int i = 0; i < 2; i++) {
            fixture.execute(transport, get(server.uri("/"))).awaitBody("asked");
        }
    }

    /** The ways in which a server can end an idle connection. */
    enum ServerClose {
        FIN,
        RST,
        UNASKED_ANSWER;

        void applyTo(ServerConnection connection) throws IOException {
            switch (this) {
                case FIN -> {}
                case RST -> connection.reset();
                case UNASKED_ANSWER -> connection.write("HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n");
            }
        }
    }

    static Stream<Arguments> serverCloses() {
        return Stream.of(ServerClose.values())
                .flatMap(close -> Stream.of(false, true)
                        .filter(tls -> !tls || close != ServerClose.FIN)
                        .flatMap(tls -> Stream.of("GET", "PUT").map(method -> Arguments.of(close, tls, method))));
    }

    private RawServer server(boolean tls, Script script) {
        return tls ? fixture.tls(fixture.certificates().server(), script) : fixture.plain(script);
    }

    private Transport transport() {
        return fixture.transport(options -> options.tls(fixture.certificates().client()));
    }

    @ParameterizedTest
    @MethodSource("serverCloses")
    @Tag("slow")
    void staleConnection_requestIsSentOnceOnAnother(ServerClose close, boolean tls, String method) throws Exception {
        assertSentOnce(close, tls, method, TRIES);
    }

    /** Uses fewer rounds, because the server is slow to shut down a TLS session. */
    @ParameterizedTest
    @ValueSource(strings = {"GET", "PUT"})
    @Tag("slow")
    void endedTlsSession_requestIsSentOnceOnAnother(String method) throws Exception {
        assertSentOnce(ServerClose.FIN, true, method, 2);
    }

    private void assertSentOnce(ServerClose close, boolean tls, String method, int tries)
            throws Exception { // T5.3, T7.4
        RawServer server = server(tls, connection -> {
            scripts.add(Thread.currentThread());
            connection.readRequest();
            connection.write(ok("x"));
            mayEnd.acquire();
            close.applyTo(connection);
            if (close == ServerClose.UNASKED_ANSWER) {
                hasSpoken.release();
                connection.stall();
            }
        });
        Transport transport = transport();
        for (int i = 1; i <= tries; i++) {
            HttpRequest next = method.equals("GET") ? get(server.uri("/" + i)) : put(server.uri("/" + i), "value=1");
            assertThat(fixture.execute(transport, next).awaitBody()).isEqualTo("x");
            mayEnd.release();
            if (close == ServerClose.UNASKED_ANSWER) {
                fixture.timeouts().await(hasSpoken, "the server has spoken");
            } else {
                awaitClosed();
            }
        }
        assertThat(server.requests()).hasSize(tries);
        assertThat(server.accepted().availablePermits()).isEqualTo(tries);
    }

    /**
     * OkHttp reads 8,192 bytes at a time, but TLS decrypts up to 16,384. An extra byte can therefore sit in the TLS
     * layer's buffer, where neither OkHttp nor the TCP socket sees it.
     */
    @Test
    void bytesThatTlsHasDecrypted_countAsUnread() throws Exception {
        // T4.5
        String head = "HTTP/1.1 200 OK\r\nContent-Length: 8000\r\nX-Filler: ";
        String response = head + "x".repeat(192 - head.length() - 4) + "\r\n\r\n" + "y".repeat(8000);
        RawServer server = server(true, answering(response + "H"));
        Transport transport = transport();
        for (int i = 0; i < 3; i++) {
            assertThat(fixture.execute(transport, get(server.uri("/"))).awaitBody())
                    .hasSize(8000);
        }
        assertThat(server.accepted().availablePermits()).isEqualTo(3);
    }

    /** Waits for the server's connection threads to exit, which they do after closing their connections. */
    private void awaitClosed() throws InterruptedException {
        while (!scripts.isEmpty()) {
            scripts.remove().join(fixture.timeouts().longTimeout().toMillis());
        }
        // The transport may skip its EOF check on a connection that was used within the last millisecond.
        fixture.timeouts().pause(Duration.ofMillis(2));
    }

    @Test
    void poolOfDeadConnections_losesNoRequest() throws Exception {
        // T7.4
        Semaphore mayAnswer = new Semaphore(0);
        RawServer server = fixture.plain(connection -> {
            scripts.add(Thread.currentThread());
            connection.readRequest();
            mayAnswer.acquire();
            connection.write(ok("x"));
        });
        Transport transport = transport();
        List<RecordingListener> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(fixture.execute(transport, get(server.uri("/" + i))));
        }
        fixture.timeouts().await(() -> server.requests().size() == 10, "ten connections are in use");
        mayAnswer.release(11);
        for (RecordingListener each : all) {
            each.awaitBody();
        }
        awaitClosed();
        assertThat(fixture.execute(transport, put(server.uri("/last"), "value=1"))
                        .awaitBody())
                .isEqualTo("x");
        assertThat(server.requests()).hasSize(11);
    }

    @ParameterizedTest
    @MethodSource("plainAndTls")
    void sessionTickets_doNotPreventReuse(boolean tls) throws Exception {
        // T6.4
        RawServer server = server(tls, answering(ok("x")));
        Transport transport = transport();
        for (int i = 0; i < 200; i++) {
            assertThat(fixture.execute(transport, put(server.uri("/"), "value=1"))
                            .awaitBody())
                    .isEqualTo("x");
        }
        assertThat(server.accepted().availablePermits()).isOne();
    }

    static Stream<Boolean> plainAndTls() {
        return Stream.of(false, true);
    }
}
