package dev.pinwheel.etcd.tck.chapter;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** T8.8: a stack's guard against floods must not take a busy etcd for an attacker. */
public abstract class BusyServerChapter {
    private static final int REQUESTS = 2_000;

    /** Ends the test early on a slow machine, where further requests would not raise the rate of pings. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(5);

    /** The payload of the ping with which Go's gRPC server measures the connection. */
    private static final byte[] MEASURING = {2, 4, 16, 16, 9, 14, 7, 7};

    @Test
    @Certifies(
            value = Rule.T8_8,
            failureHint = "does the stack limit the pings that it receives? raise the limit, or answer etcd's"
                    + " measuring ping later")
    void pingAfterEachRequest_failsNoExchange(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, BusyServerChapter::serve);
        Transport transport = Grpc.transport(fixture);
        RecordingListener watch = fixture.execute(transport, Grpc.call(server.uri("/watch")));
        watch.awaitHead();
        HttpRequest call = Grpc.call(server.uri("/"));
        long started = System.nanoTime();
        for (int i = 0; i < REQUESTS && System.nanoTime() - started < MAX_DURATION.toNanos(); i++) {
            fixture.execute(transport, call).awaitBody();
        }
        assertFalse(watch.isEnded(), "the end of a response that the server has left open");
    }

    /** Never waits for the answer to a ping, because that answer may wait for later traffic. */
    private static void serve(Http2Peer peer) throws IOException {
        boolean isPingUnanswered = false;
        while (true) {
            Frame frame = peer.next();
            if (frame.type() == Frame.PING && frame.hasFlag(Frame.ACK) && Arrays.equals(MEASURING, frame.payload())) {
                isPingUnanswered = false;
            } else if (frame.type() == Frame.DATA && frame.hasFlag(Frame.END_STREAM)) {
                if (!isPingUnanswered) {
                    peer.send(new Frame(Frame.PING, 0, Frame.CONNECTION, MEASURING));
                    isPingUnanswered = true;
                }
                if (peer.path(frame.stream()).equals("/watch")) {
                    peer.head(frame.stream(), 0);
                } else {
                    peer.emptyResponse(frame.stream());
                }
            }
        }
    }
}
