package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Http2Peer.END_STREAM;
import static dev.pinwheel.etcd.tck.server.Http2Peer.speaking;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import okhttp3.Call;
import okhttp3.EventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that HTTP/2 requests are never retried, and that interrupting one caller does not affect other streams. */
class Http2Test {
    private final Fixture fixture = OkHttpFixtures.fixture();

    @AfterEach
    void close() throws InterruptedException {
        fixture.close();
    }

    private RawServer server(Http2Peer.FrameScript script) {
        return fixture.tls(fixture.certificates().server().agreeingTo("h2"), speaking(script));
    }

    private Transport transport() {
        return fixture.transport(options ->
                options.http2(Http2.NEGOTIATE).tls(fixture.certificates().client()));
    }

    @Test
    void refusedStream_isNotRepeated() throws Exception {
        // T6.1
        List<Integer> streams = new CopyOnWriteArrayList<>();
        RawServer server = server(peer -> {
            while (true) {
                int stream = peer.awaitRequest();
                streams.add(stream);
                peer.reset(stream, Http2Peer.REFUSED_STREAM);
            }
        });
        Transport transport = transport();
        for (int i = 1; i <= 3; i++) {
            RecordingListener write = fixture.execute(transport, put(server.uri("/"), "value=1"));
            assertThat(write.awaitFailure().kind()).isEqualTo(Kind.UNPROCESSED);
            assertThat(streams).hasSize(i);
        }
    }

    @Test
    void streamRefusedBelowAGoAway_provesNothing() throws Exception {
        // T5.2.3
        RawServer server = server(peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.goAway(stream);
            peer.reset(stream, Http2Peer.REFUSED_STREAM);
            peer.stall();
        });
        RecordingListener write = fixture.execute(transport(), put(server.uri("/"), "value=1"));
        assertThat(write.awaitFailure(Kind.UNPROCESSED).provesUnprocessed()).isFalse();
    }

    @Test
    void streamRefusedAfterHead_failsWithConnectionLost() throws Exception {
        // T5.2
        RawServer server = server(peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            peer.reset(stream, Http2Peer.REFUSED_STREAM);
            peer.stall();
        });
        RecordingListener write = fixture.execute(transport(), put(server.uri("/"), "value=1"));
        assertThat(write.awaitFailure().requestNotSent()).isFalse();
        assertThat(write.awaitFailure().kind()).isEqualTo(Kind.CONNECTION_LOST);
    }

    @Test
    void interimResponses_areSkipped() throws Exception {
        // T3.2
        RawServer server = server(peer -> {
            int stream = afterInterimResponses(peer);
            peer.headers(stream, 0, ":status", "404", "a", "1");
            peer.data(stream, 0, "late");
            peer.trailers(stream, "b", "2");
            peer.stall();
        });
        RecordingListener read = fixture.execute(transport(), get(server.uri("/")));
        assertThat(read.awaitBody()).isEqualTo("late");
        assertThat(read.awaitHead().status()).isEqualTo(404);
        assertThat(read.awaitHead().headers().first("a")).contains("1");
        assertThat(read.trailers().first("b")).contains("2");
    }

    @Test
    void interimResponses_thenReset_failOnlyThatStream() throws Exception {
        // T3.2, T5.2
        RawServer server = server(peer -> {
            int sibling = peer.awaitRequest();
            peer.head(sibling, 0);
            peer.reset(afterInterimResponses(peer), Http2Peer.INTERNAL_ERROR);
            peer.data(sibling, END_STREAM, "whole");
            peer.stall();
        });
        Transport transport = transport();
        RecordingListener sibling = fixture.execute(transport, get(server.uri("/")));
        sibling.awaitHead();
        RecordingListener write = fixture.execute(transport, put(server.uri("/"), "value=1"));
        assertThat(write.awaitFailure(Kind.CONNECTION_LOST).requestNotSent()).isFalse();
        assertThat(sibling.awaitBody()).isEqualTo("whole");
    }

    @Test
    void interimResponses_thenResponseWithoutBody_complete() throws Exception {
        // T3.2
        RawServer server = server(peer -> {
            peer.headers(afterInterimResponses(peer), END_STREAM, ":status", "404", "a", "1");
            peer.stall();
        });
        RecordingListener read = fixture.execute(transport(), get(server.uri("/")));
        assertThat(read.awaitBody()).isEmpty();
        assertThat(read.awaitHead().status()).isEqualTo(404);
        assertThat(read.trailers().first("a")).isEmpty();
    }

    @Test
    void interimResponses_thenCancel_resetOnlyThatStream() throws Exception {
        // T4.2, T4.3
        Semaphore received = new Semaphore(0);
        RawServer server = server(peer -> {
            int sibling = peer.awaitRequest();
            peer.head(sibling, 0);
            afterInterimResponses(peer);
            peer.awaitPingAck();
            received.release();
            peer.await(Http2Peer.RST_STREAM);
            peer.data(sibling, END_STREAM, "whole");
            peer.stall();
        });
        Transport transport = transport();
        RecordingListener sibling = fixture.execute(transport, get(server.uri("/")));
        sibling.awaitHead();
        RecordingListener read = fixture.execute(transport, get(server.uri("/")));
        assertThat(received.tryAcquire(OkHttpFixtures.LONG_TIMEOUT.toMillis(), MILLISECONDS))
                .isTrue();
        assertThat(read.endsWithin(Duration.ofMillis(300))).isFalse();
        read.cancel();
        assertThat(read.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        assertThat(sibling.awaitBody()).isEqualTo("whole");
    }

    @Test
    void interimResponses_thenSilence_hitTheCustomizersReadTimeout() throws Exception {
        try (Fixture impatient = OkHttpFixtures.fixture(client -> client.readTimeout(Duration.ofMillis(300)))) {
            RawServer server = impatient.plain(speaking(peer -> {
                afterInterimResponses(peer);
                peer.stall();
            }));
            Transport transport = impatient.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            RecordingListener read = impatient.execute(transport, get(server.uri("/")));
            assertThat(read.awaitFailure()).hasCauseInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void interimResponses_thenEarlyResponse_completeAnUnfinishedUpload() throws Exception {
        RawServer server = server(peer -> {
            int stream = afterInterimResponses(peer);
            peer.headers(stream, 0, ":status", "413");
            peer.data(stream, END_STREAM, "too large");
            peer.reset(stream, Http2Peer.NO_ERROR);
            peer.stall();
        });
        RecordingListener write = fixture.execute(transport(), put(server.uri("/"), "x".repeat(300_000)));
        assertThat(write.awaitBody()).isEqualTo("too large");
    }

    @Test
    void interimResponses_thenConnectionLoss_doNotAnswerASibling() throws Exception {
        // The sibling sees the connection's exception only after the upload has added its own to it.
        CompletableFuture<Boolean> uploadEnded = new CompletableFuture<>();
        EventListener delaying = new EventListener() {
            @Override
            public void responseFailed(Call call, IOException failure) {
                uploadEnded
                        .completeOnTimeout(false, OkHttpFixtures.LONG_TIMEOUT.toMillis(), MILLISECONDS)
                        .join();
            }
        };
        try (Fixture delayed = OkHttpFixtures.fixture(client -> client.eventListener(delaying))) {
            Semaphore received = new Semaphore(0);
            RawServer server = delayed.plain((RawScript) connection -> speaking(peer -> {
                        peer.stopUpdatingStreams();
                        peer.awaitRequest();
                        received.release();
                        int stream = afterInterimResponses(peer);
                        peer.headers(stream, 0, ":status", "413");
                        peer.data(stream, END_STREAM, "too large");
                        peer.awaitPingAck();
                        connection.abort();
                    })
                    .serve(connection));
            Transport transport = delayed.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            RecordingListener sibling = delayed.execute(transport, get(server.uri("/")));
            assertThat(received.tryAcquire(OkHttpFixtures.LONG_TIMEOUT.toMillis(), MILLISECONDS))
                    .isTrue();
            RecordingListener upload = delayed.execute(transport, put(server.uri("/"), "x".repeat(300_000)));
            assertThat(upload.endsWithin(OkHttpFixtures.LONG_TIMEOUT)).isTrue();
            uploadEnded.complete(true);
            assertThat(sibling.awaitFailure().kind()).isEqualTo(Kind.CONNECTION_LOST);
        }
    }

    @Test
    void interimResponses_withoutEnd_failOnOkHttp4() throws Exception {
        assumeTrue(System.getProperty("stack.version", "").startsWith("4"), "OkHttp 5 skips them by itself");
        RawServer server = server(peer -> {
            int stream = peer.awaitRequest();
            for (int i = 0; i <= 100; i++) {
                peer.interim(stream);
            }
            peer.stall();
        });
        RecordingListener read = fixture.execute(transport(), get(server.uri("/")));
        assertThat(read.awaitFailure(Kind.PROTOCOL)).hasMessageContaining("more than 100 interim responses");
    }

    private static int afterInterimResponses(Http2Peer peer) throws IOException {
        int stream = peer.awaitRequest();
        for (int i = 0; i < 3; i++) {
            peer.interim(stream);
        }
        return stream;
    }

    @RepeatedTest(20)
    @Tag("slow")
    void anInterruptedCaller_doesNotDisturbItsSibling(RepetitionInfo repetition) throws Exception {
        // T2.8, T4.4
        Semaphore mayAnswer = new Semaphore(0);
        Semaphore arrived = new Semaphore(0);
        RawServer server = server(peer -> {
            peer.head(peer.awaitRequest(), END_STREAM);
            int sibling = peer.awaitRequest();
            arrived.release();
            mayAnswer.acquire();
            peer.head(sibling, 0);
            peer.data(sibling, END_STREAM, "alive");
            peer.stall();
        });
        Transport transport = transport();
        fixture.execute(transport, get(server.uri("/warm"))).awaitBody();
        RecordingListener sibling = fixture.execute(transport, get(server.uri("/sibling")));
        fixture.timeouts().await(arrived, "the sibling's request has arrived");
        RecordingListener victim = fixture.unlimited();
        Thread caller = new Thread(() ->
                transport.executeOnCaller(put(server.uri("/victim"), "value=" + "x".repeat(30_000)), victim));
        caller.start();
        for (int spin = repetition.getCurrentRepetition() * 3_000; spin > 0; spin--) {
            Thread.onSpinWait();
        }
        caller.interrupt();
        assertThat(victim.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        caller.join(fixture.timeouts().longTimeout().toMillis());
        mayAnswer.release();
        assertThat(sibling.awaitBody()).isEqualTo("alive");
        assertThat(server.accepted().availablePermits()).isOne();
    }
}
