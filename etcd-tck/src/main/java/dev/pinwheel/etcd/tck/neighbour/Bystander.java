package dev.pinwheel.etcd.tck.neighbour;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.List;

/** A caller that keeps a stream open, and makes calls. Throws an AssertionError if it is disturbed. Not thread-safe. */
final class Bystander {
    private static final List<Integer> SIZES = List.of(10, 3_000, 0, 20_000, 100, 70_000, 1);
    private static final int MAX_PART = 1_000;

    private final RawServer server;
    private final Transport transport;
    private final Fixture fixture;
    private final RecordingListener stream;
    private final StringBuilder sent = new StringBuilder();
    private int calls;
    private int parts;

    Bystander(RawServer server, Transport transport, Fixture fixture) throws InterruptedException {
        this.server = server;
        this.transport = transport;
        this.fixture = fixture;
        HttpRequest open = HttpRequest.builder("POST", server.uri(EchoServer.STREAM))
                .headers(EchoCall.HEADERS)
                .openBody()
                .build();
        this.stream = fixture.execute(transport, open);
    }

    /** Sends a part on the stream, and does not wait for its echo. */
    void sendPart() {
        String part = RandomBodies.of(1 + parts++ % MAX_PART);
        sent.append(part);
        stream.exchange().send(part.getBytes(ISO_8859_1), false);
    }

    /** Uses the stream, and makes one call. Waits for both responses. */
    void work() throws InterruptedException {
        sendPart();
        int size = SIZES.get(calls++ % SIZES.size());
        EchoCall call = EchoCall.of(server, size, size);
        RecordingListener listener =
                Caller.start(call.request(), Long.MAX_VALUE, transport, fixture).listener();
        expect(
                listener.as("a healthy call that runs while other callers cancel theirs")
                        .awaitBody()
                        .equals(call.response()),
                "expected a response to arrive intact while other callers cancel their exchanges,"
                        + " but its bytes differ");
        stream.awaitUntil(
                () -> stream.bodyLength() >= sent.length(),
                "an open stream receives its echo while other callers cancel their exchanges");
    }

    /** Ends the stream, and checks all its bytes. */
    void finish() throws InterruptedException {
        stream.exchange().send(new byte[0], true);
        expect(
                stream.as("a healthy stream that stayed open while other callers cancelled their exchanges")
                        .awaitBody()
                        .contentEquals(sent),
                "expected a stream's response to arrive intact while other callers cancel their"
                        + " exchanges, but its bytes differ");
    }
}
