package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;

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

/** T8.8: a busy etcd's pings must not trigger the stack's flood protection. */
public abstract class BusyServerChapter {
    private static final int REQUESTS = 2_000;

    /** Ends the test early on a slow machine, where further requests would not raise the rate of pings. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(5);

    /** The payload of the ping that Go's gRPC server uses to estimate bandwidth. */
    private static final byte[] MEASURING = {2, 4, 16, 16, 9, 14, 7, 7};

    @Test
    @Certifies(
            value = Rule.T8_8,
            failureHint = "does the stack limit the pings that it accepts?"
                    + " Raise the limit, or delay acknowledging etcd's bandwidth pings (T8.8.1)")
    void pingAfterEachRequest_failsNoExchange(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, BusyServerChapter::serve);
        Transport transport = Grpc.transport(fixture);
        RecordingListener watch = fixture.execute(transport, Grpc.call(server.uri("/watch")));
        watch.as("a watch that the server keeps open").awaitHead();
        HttpRequest call = Grpc.call(server.uri("/"));
        long started = System.nanoTime();
        for (int i = 0; i < REQUESTS && System.nanoTime() - started < MAX_DURATION.toNanos(); i++) {
            fixture.execute(transport, call)
                    .as("a call to a server that sends a PING after each request")
                    .awaitBody();
        }
        expect(
                !watch.isEnded(),
                "expected a watch to stay open while the server sends a PING after each request,"
                        + " but the watch ended");
    }

    /** Never waits for a ping's acknowledgement, because the transport may delay it until there is more traffic. */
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
