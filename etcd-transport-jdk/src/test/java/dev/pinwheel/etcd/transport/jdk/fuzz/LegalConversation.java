package dev.pinwheel.etcd.transport.jdk.fuzz;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.TransportException;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A scenario with a server that follows HTTP/2. The fuzzer chooses the order of calls, cancellations and frames. */
final class LegalConversation {
    private static final int MAX_STEPS = 200;
    private static final int MAX_CALLS = 24;
    private static final int LARGE_WINDOW = 1 << 24;

    private final Choices choices;
    private final Client client;
    private final Server server;
    private final StrictServer model;
    private final Responder responder;
    private boolean isHungUp;

    LegalConversation(Choices choices, Client client, Server server) {
        this.choices = choices;
        this.client = client;
        this.server = server;
        model = server.model;
        responder = new Responder(server, choices);
    }

    static void startCall(Client client, Choices choices) {
        int length = choices.of(10, 0, Call.OPEN, Call.OPEN, 16_385, 70_000, 300_000);
        client.start(Responder.headers(choices), length, choices.flag(), choices.flag());
    }

    /** Runs the scenario until every call that reached the server has finished. */
    void run() throws IOException {
        server.begin(settings(choices.of(100, 1, 2)));
        try {
            server.catchUp();
            for (int i = 0; i < MAX_STEPS && choices.hasMore() && !isHungUp; i++) {
                step();
            }
            takeEverything();
            finishResponses();
        } catch (EOFException | SocketException closed) {
            assertThat(model.hasGoneAway()).as("a reason to close: %s", closed).isTrue();
            takeEverything();
        }
        model.streams.values().forEach(stream -> client.awaitEnd(stream.call));
    }

    private void step() throws IOException {
        Call call = choices.of(client.calls);
        Exchange exchange = call.started.join();
        switch (choices.below(20)) {
            case 0, 1, 2 -> {
                if (client.calls.size() < MAX_CALLS) {
                    startCall(client, choices);
                }
            }
            case 3 -> {
                call.isCancelled = true;
                act(exchange::cancel);
            }
            case 4 -> {
                int chunks = choices.of(1, 3, 100);
                act(() -> exchange.request(chunks));
            }
            case 5 -> call.send(choices.of(1, 0, 20_000, 140_000), choices.below(4) == 0);
            case 6, 7, 8 -> server.catchUp();
            case 9 -> server.send(settings(choices.of(100, 0, 1, 2, 3)));
            case 10 -> widen(Frame.CONNECTION);
            case 11 -> rareStep();
            default -> respond();
        }
    }

    private void act(Runnable action) {
        if (choices.flag()) {
            client.concurrently(action);
        } else {
            action.run();
        }
    }

    private void respond() throws IOException {
        List<ServerStream> open = responding();
        if (open.isEmpty()) {
            server.catchUp();
            return;
        }
        ServerStream stream = choices.of(open);
        switch (choices.below(12)) {
            case 0 -> server.send(Frame.ofNumbers(Frame.RST_STREAM, stream.id, choices.of(0, 2, 7, 8, -1)));
            case 1, 2 -> widen(stream.id);
            default -> responder.goOn(stream);
        }
    }

    private void rareStep() throws IOException {
        switch (choices.below(16)) {
            case 0 -> goAway();
            case 1 -> {
                isHungUp = true;
                server.hangUp(model::received);
            }
            case 2, 3, 4 -> server.send(new Frame(Frame.PRIORITY, 0, 1 + choices.below(9), new byte[5]));
            case 5, 6, 7 -> server.send(new Frame(0x77, choices.below(256), choices.below(9), choices.bytes(3)));
            default -> server.ping();
        }
    }

    /** Sends a valid GOAWAY. Its last stream ID never increases, and includes every stream that has a response. */
    private void goAway() throws IOException {
        int answered = model.streams.values().stream()
                .filter(stream -> stream.hasHead)
                .mapToInt(stream -> stream.id)
                .max()
                .orElse(0);
        int last = Math.min(model.lastStream, choices.of(answered, answered + 2, Integer.MAX_VALUE));
        server.send(Frame.ofNumbers(Frame.GOAWAY, Frame.CONNECTION, last, 0));
    }

    private void widen(int stream) throws IOException {
        server.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, stream, choices.of(1, 100, 16_384, 500_000)));
    }

    private Frame settings(long maxStreams) {
        Map<Integer, Long> settings = new LinkedHashMap<>(Map.of(Frame.MAX_CONCURRENT_STREAMS, maxStreams));
        for (int i = choices.below(4); i > 0; i--) {
            switch (choices.below(4)) {
                case 0 -> settings.put(Frame.INITIAL_WINDOW_SIZE, (long) choices.of(0, 1, 20_000, LARGE_WINDOW));
                case 1 -> settings.put(StrictServer.HEADER_TABLE_SIZE, (long) choices.of(0, 100, 4_096, 65_536));
                case 2 -> settings.put(Frame.MAX_FRAME_SIZE, (long) choices.of(Frame.MAX_PAYLOAD, 1 << 20));
                default -> settings.put(0x77, 1L);
            }
        }
        return Frame.ofSettings(settings);
    }

    private List<ServerStream> responding() {
        return model.streams.values().stream().filter(ServerStream::mayRespond).toList();
    }

    private void takeEverything() {
        for (Call call : client.calls) {
            call.started.join().request(Long.MAX_VALUE);
            call.send(0, true);
        }
    }

    /** Responds to each remaining request once it has fully arrived. */
    private void finishResponses() throws IOException {
        if (isHungUp) {
            return;
        }
        server.send(Frame.ofSettings(
                Map.of(Frame.MAX_CONCURRENT_STREAMS, 100L, Frame.INITIAL_WINDOW_SIZE, 4L * LARGE_WINDOW)));
        server.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, 4 * LARGE_WINDOW));
        long deadline = System.nanoTime() + SECONDS.toNanos(Client.TIMEOUT_SECONDS);
        // After a GOAWAY, keep looping until the client closes the connection, which makes catchUp() throw.
        while (model.hasGoneAway() || !client.calls.stream().allMatch(call -> call.ended.isDone())) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("no progress: " + client.calls);
            }
            server.catchUp();
            for (ServerStream stream : responding()) {
                if (stream.isRequestEnded) {
                    responder.finish(stream);
                }
            }
        }
        server.catchUp();
        StrictServer.require(
                model.streams.values().stream().noneMatch(ServerStream::isOpen), "no stream outlives its call");
    }

    /** Checks that each listener received what the server sent. Call this after the client is closed. */
    void verify() {
        for (Call call : client.calls) {
            Optional<ServerStream> found = model.streams.values().stream()
                    .filter(stream -> stream.call == call)
                    .findFirst();
            assertThat(call.isContentRight).as("the content of %s", call).isTrue();
            TransportException failure = call.failure;
            if (failure == null) {
                ServerStream stream = found.orElseThrow();
                assertThat(List.of(true, call.head, call.responseBytes, call.trailers))
                        .isEqualTo(List.of(stream.isResponseEnded, stream.head, stream.responseBytes, stream.trailers));
                continue;
            }
            boolean isRefused = found.map(stream -> stream.isResetByServer).orElse(model.hasGoneAway());
            assertThat(call.isCancelled || isRefused || isHungUp)
                    .as("a reason for %s", call)
                    .isTrue();
            assertThat(failure.kind()).as("%s", call).isNotEqualTo(TransportException.Kind.PROTOCOL);
            found.ifPresent(stream -> stream.verifyProof(model.lastStream));
        }
    }
}
