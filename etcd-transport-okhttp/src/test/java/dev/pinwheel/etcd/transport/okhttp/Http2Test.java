package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Http2Peer.END_STREAM;
import static dev.pinwheel.etcd.tck.server.Http2Peer.speaking;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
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
