package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describe;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectIntact;
import static dev.pinwheel.etcd.tck.server.Http2Peer.END_STREAM;
import static dev.pinwheel.etcd.tck.server.Http2Peer.NO_ERROR;
import static dev.pinwheel.etcd.tck.server.Http2Peer.REFUSED_STREAM;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.fail;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a single gRPC call: trailers, open request bodies, and the different ways in which a stream can end. */
public abstract class GrpcExchangeChapter {
    private static final int CODES_OF_RESETS = 15; // One more than HTTP/2 defines.
    private static final int ROUNDS = 15;
    private static final int RUNS = 3; // A busy machine may delay one run, but hardly all of them.
    private static final long DELAYED_MILLIS = 25;

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    @Test
    @Certifies(Rule.T8_2)
    void trailers_comeAfterLastChunk(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            peer.data(stream, 0, "a");
            peer.data(stream, 0, "b");
            peer.trailers(stream, "grpc-status", "5", "detail", "1", "detail", "2");
            peer.stall();
        });
        RecordingListener listener =
                fixture.execute(Grpc.transport(fixture), Grpc.call(server.uri("/")), fixture.withoutDemand());
        listener.as("a response with two DATA frames and trailers").awaitHead();
        fixture.timeouts().pause(Duration.ofMillis(50));
        expectEqual(
                List.of(Signal.START, Signal.HEADERS),
                listener.signals(),
                "the signals before the listener requested any data");
        listener.request(Long.MAX_VALUE);
        listener.awaitBody("ab");
        expectEqual(Headers.of("grpc-status", "5", "detail", "1", "detail", "2"), listener.trailers(), "the trailers");
    }

    @Test
    @Certifies(Rule.T8_2)
    void headersAlone_areCompleteResponse(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.headers(peer.awaitRequest(), END_STREAM, ":status", "200", "grpc-status", "14");
            peer.stall();
        });
        RecordingListener listener = fixture.execute(Grpc.transport(fixture), Grpc.call(server.uri("/")));
        listener.as("a headers-only response").awaitBody("");
        expectEqual(
                Headers.of("grpc-status", "14"),
                listener.awaitHead().headers(),
                "the headers of a headers-only response");
        expectEqual(
                List.of(Signal.START, Signal.HEADERS, Signal.COMPLETE),
                listener.signals(),
                "the signals for a headers-only response");
    }

    /** Cuts the response into two TCP segments, and its header blocks into two frames. */
    @Test
    @Certifies(Rule.T8_2)
    void responseInParts_isWholeWhereverItIsCut(Fixture fixture) throws Exception {
        AtomicInteger length = new AtomicInteger();
        RawServer server = Grpc.server(fixture, peer -> {
            while (true) {
                int stream = peer.awaitRequest();
                int cut = Integer.parseInt(peer.path(stream).substring(1));
                peer.pauseAfter(cut);
                peer.splitHeadersAfter(cut == 0 ? Frame.MAX_PAYLOAD : cut);
                int before = peer.bytesSent();
                peer.headers(stream, 0, ":status", "200", "content-type", "application/grpc");
                peer.data(stream, 0, "message");
                peer.trailers(stream, "grpc-status", "0", "grpc-message", "fine");
                length.set(peer.bytesSent() - before);
            }
        });
        Transport transport = Grpc.transport(fixture);
        fixture.execute(transport, Grpc.call(server.uri("/0")))
                .as("a warm-up request")
                .awaitBody("message");
        fixture.timeouts().await(() -> length.get() > 0, "the server has finished writing its first response");
        List<RecordingListener> listeners = new ArrayList<>();
        for (int cut = 1; cut < length.get(); cut++) {
            listeners.add(fixture.execute(transport, Grpc.call(server.uri("/" + cut))));
        }
        for (RecordingListener listener : listeners) {
            listener.as("a response that is split across frames and TCP segments")
                    .awaitBody("message");
            expectEqual(
                    Headers.of("grpc-status", "0", "grpc-message", "fine"),
                    listener.trailers(),
                    "the trailers of a response that was split across frames and TCP segments");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 65_535, Integer.MAX_VALUE})
    @Certifies(Rule.T8_3)
    void openRequest_arrivesVerbatimWithAnyWindow(int window, Fixture fixture) throws Exception {
        BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        Frame settings = Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, window);
        RawServer server = fixture.plain(Http2Peer.speaking(settings, peer -> {
            int stream = peer.awaitRequest();
            received.add(peer.awaitBody(stream));
            peer.emptyResponse(stream);
            peer.stall();
        }));
        Random random = new Random(window);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        List<byte[]> parts = new ArrayList<>();
        for (int size : List.of(5, 1, 0, 16_384, 16_385, 7, 70_000, 3)) {
            byte[] part = new byte[size];
            random.nextBytes(part);
            parts.add(part);
            sent.writeBytes(part);
        }
        RecordingListener listener = fixture.unlimited();
        listener.on(
                Signal.START,
                () -> parts.subList(0, 3).forEach(part -> listener.exchange().send(part, false)));
        fixture.execute(Grpc.transport(fixture), Grpc.stream(server.uri("/")), listener);
        parts.subList(3, parts.size()).forEach(part -> listener.exchange().send(part, false));
        listener.exchange().send(new byte[0], true);
        listener.as("a request sent in parts with send(), to a server whose stream window is " + window + " bytes")
                .awaitBody();
        expectIntact(sent.toByteArray(), received.take(), "the request body passed to send()");
    }

    @Test
    @Certifies(Rule.T8_3)
    void sendAfterLastPart_doesNothing(Fixture fixture) throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            received.add(new String(peer.awaitBody(stream), ISO_8859_1));
            peer.emptyResponse(stream);
            peer.stall();
        });
        RecordingListener listener = fixture.execute(Grpc.transport(fixture), Grpc.stream(server.uri("/")));
        listener.exchange().send(bytes("a"), true);
        listener.exchange().send(bytes("b"), false);
        listener.exchange().send(bytes("c"), true);
        listener.as("a request on which send() was called again after the last part")
                .awaitBody();
        listener.exchange().send(bytes("d"), true);
        expectEqual("a", received.take(), "the request body, which must exclude anything sent after the last part,");
    }

    /** Sends each message in two parts. With Nagle's algorithm on, the second would wait for 40 ms. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T8_3)
    @RealTime
    void partsOfOpenRequest_leaveAtOnce(boolean tls, Fixture fixture) throws Exception {
        AtomicLong arrival = new AtomicLong();
        RawServer server = Grpc.server(tls, fixture, Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            while (true) {
                String part = new String(peer.await(Frame.DATA).payload(), ISO_8859_1);
                if (part.endsWith(".")) {
                    arrival.set(System.nanoTime());
                    peer.data(stream, 0, "x");
                }
            }
        }));
        RecordingListener listener = fixture.execute(Grpc.transport(tls, fixture), Grpc.stream(server.uri("/")));
        long delay = 0;
        for (int run = 0; run < RUNS; run++) {
            delay = medianDelayMillis(listener, arrival, fixture);
            if (delay < DELAYED_MILLIS) {
                listener.cancel();
                return;
            }
        }
        fail("expected send() to transmit immediately, but a message in two parts took " + delay
                + " ms longer to reach the server than the reply took to return");
    }

    /** Subtracts the reply's latency from the request's, because load delays both equally. */
    private static long medianDelayMillis(RecordingListener listener, AtomicLong arrival, Fixture fixture)
            throws InterruptedException {
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            int answers = listener.body().length();
            long started = System.nanoTime();
            listener.exchange().send(bytes("head"), false);
            listener.exchange().send(bytes("rest."), false);
            fixture.timeouts()
                    .await(
                            () -> listener.body().length() > answers,
                            "onData delivers the server's reply to data from send(),"
                                    + " while the request body is still open");
            long back = System.nanoTime() - arrival.get();
            times.add(Duration.ofNanos(arrival.get() - started - back).toMillis());
        }
        Collections.sort(times);
        return times.get(ROUNDS / 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T8_11)
    void responseBeforeEndOfRequest_isComplete(boolean isReset, Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            while (true) {
                int stream = peer.awaitRequest();
                peer.await(Frame.DATA);
                peer.head(stream, 0);
                peer.data(stream, 0, "early");
                peer.trailers(stream, "grpc-status", "0");
                if (isReset) {
                    peer.reset(stream, NO_ERROR);
                }
            }
        });
        Transport transport = Grpc.transport(fixture);
        for (int i = 0; i < 3; i++) {
            RecordingListener listener = fixture.execute(transport, Grpc.stream(server.uri("/")));
            listener.exchange().send(bytes("part"), false);
            listener.as("a response that ends while the request body is still open")
                    .awaitBody("early");
            listener.exchange().send(bytes("late"), true);
            fixture.timeouts().pauseForPool();
        }
        expectCount(
                1,
                server.accepted().availablePermits(),
                "connections opened for three sequential calls whose responses ended before their requests");
    }

    @Test
    @Certifies(Rule.T8_11)
    void responseWhileRequestIsOnItsWay_isComplete(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest(); // The body is larger than the initial window.
            peer.headers(stream, END_STREAM, ":status", "200", "grpc-status", "8");
            peer.reset(stream, NO_ERROR);
            peer.stall();
        });
        RecordingListener listener = fixture.execute(Grpc.transport(fixture), Grpc.stream(server.uri("/")));
        listener.exchange().send(new byte[4 * 1024 * 1024], true);
        listener.as("a full response followed by RST_STREAM (NO_ERROR) during the upload")
                .awaitBody("");
        expectEqual(
                Headers.of("grpc-status", "8"),
                listener.awaitHead().headers(),
                "the headers of a response that arrived during the upload");
    }

    @Test
    @Certifies(Rule.T8_12)
    void cleanEndWithoutTrailers_isCompleteWithoutTrailers(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            peer.data(stream, 0, "message");
            peer.data(stream, END_STREAM, "");
            peer.stall();
        });
        RecordingListener listener = fixture.execute(Grpc.transport(fixture), Grpc.call(server.uri("/")));
        listener.as("a response that ends with an empty DATA frame and no trailers")
                .awaitBody("message");
        expect(
                !listener.signals().contains(Signal.TRAILERS),
                "expected no onTrailers for a response without trailers, but it was called");
    }

    @Test
    @Certifies(Rule.T8_12)
    void resetAndLostConnection_haveDifferentMessages(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            while (peer.path(stream).equals("/reset")) {
                peer.reset(stream, Http2Peer.CANCEL);
                stream = peer.awaitRequest(); // Some stacks send it on another connection.
                peer.head(stream, 0);
            }
        });
        Transport transport = Grpc.transport(fixture);
        TransportException reset = fixture.execute(transport, Grpc.stream(server.uri("/reset")))
                .as("a stream that the server resets after the headers")
                .awaitFailure(Kind.CONNECTION_LOST);
        TransportException lost = fixture.execute(transport, Grpc.stream(server.uri("/lost")))
                .as("a stream whose connection the server closes after the headers")
                .awaitFailure(Kind.CONNECTION_LOST);
        expect(
                !Objects.equals(lost.getMessage(), reset.getMessage()),
                "expected different failure messages for a stream reset and a lost connection, but both were: "
                        + reset.getMessage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies({Rule.T5_2, Rule.T8_12})
    void resetWithAnyCode_fails(boolean isAfterData, Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            while (true) {
                int stream = peer.awaitRequest();
                if (isAfterData) {
                    peer.head(stream, 0);
                    peer.data(stream, 0, "message");
                }
                peer.reset(stream, Integer.parseInt(peer.path(stream).substring(1)));
            }
        });
        Transport transport = Grpc.transport(fixture);
        Map<Integer, String> wrong = new TreeMap<>();
        for (int code = 0; code < CODES_OF_RESETS; code++) {
            if (code == REFUSED_STREAM && isAfterData) {
                continue; // No server refuses a stream that it has answered.
            }
            Kind expected = code == REFUSED_STREAM ? Kind.UNPROCESSED : Kind.CONNECTION_LOST;
            RecordingListener listener = fixture.execute(transport, Grpc.call(server.uri("/" + code)));
            listener.as("a stream that the server resets with error code " + code)
                    .awaitEnd();
            if (listener.signals().contains(Signal.COMPLETE)) {
                wrong.put(code, "onComplete for error code " + code);
            } else if (listener.awaitFailure().kind() != expected) {
                wrong.put(code, describe(listener.awaitFailure()) + " for error code " + code);
            }
        }
        expect(
                wrong.isEmpty(),
                "expected RST_STREAM to cause kind CONNECTION_LOST, or UNPROCESSED for REFUSED_STREAM (7),"
                        + " but got " + String.join("; ", wrong.values()));
    }
}
