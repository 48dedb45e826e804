package dev.pinwheel.etcd.transport.jdk.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** A scenario in which the server accepts several kinds of calls, sends arbitrary frames and bytes, and disconnects. */
final class BrokenConversation {
    private static final int MAX_BYTES = 4 * 1024 * 1024;
    private static final int NO_FRAME = 11;

    /**
     * Plausible payloads. The first four are header blocks: status 200, status 200 with a new HPACK table entry,
     * trailers that use that entry, and status 100. The rest are numbers for control frames.
     */
    private static final List<String> COMMON_PAYLOADS = List.of(
            "88", "884001610131", "be", "0803313030", "00000007", "7fffffff", "0000000300000000", "00040fffffff");

    private final Client client;
    private final Server server;
    private final byte[] bytes;

    BrokenConversation(Choices choices, Client client, Server server) {
        this.client = client;
        this.server = server;
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        while (choices.hasMore() && all.size() < MAX_BYTES) {
            byte[] next = next(choices);
            for (int i = choices.below(32) == 31 ? 80 : 1; i > 0; i--) {
                all.writeBytes(next);
            }
        }
        bytes = all.toByteArray();
    }

    private static byte[] next(Choices choices) {
        int type = choices.of(0, 0, 0, 1, 1, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, NO_FRAME);
        if (type == NO_FRAME) {
            return choices.bytes(choices.below(16));
        }
        int flags = choices.flag() ? choices.below(256) : choices.of(Frame.END_HEADERS, Frame.END_HEADERS | 1, 0);
        int stream = choices.of(1, 3, 5, 7, 0, 0, 2, 9, -1);
        byte[] payload = switch (choices.below(4)) {
            case 0 -> choices.bytes(choices.below(64));
            case 1 -> Arrays.copyOf(choices.bytes(8), choices.of(4, 6, 8, Frame.MAX_PAYLOAD));
            default -> HexFormat.of().parseHex(choices.of(COMMON_PAYLOADS));
        };
        return new Frame(type, flags, stream, payload).encoded();
    }

    /** Runs the scenario until every call has finished. The first call must already have been started. */
    void run() throws IOException {
        server.begin(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 100));
        client.start(Headers.none(), 10, true, true);
        client.start(Headers.none(), Call.OPEN, false, false);
        client.start(Headers.none(), 1_000, true, false); // This body blocks on flow control.
        while (server.model.streams.size() < client.calls.size()) {
            server.catchUp();
        }
        server.catchUp();
        try {
            server.write(bytes);
        } catch (SocketException closed) {
            // The client has already rejected the input and closed the connection.
        }
        server.hangUp(this::noteEndOfRequest);
        for (Call call : client.calls) {
            call.started.join().request(Long.MAX_VALUE);
            client.awaitEnd(call);
        }
    }

    private void noteEndOfRequest(Frame frame) {
        ServerStream stream = server.model.streams.get(frame.stream());
        if (stream != null && frame.type() == Frame.DATA && frame.hasFlag(Frame.END_STREAM)) {
            stream.isRequestEnded = true;
        }
    }

    /** Call this after the client is closed. */
    void verify() {
        int lastStream = lastStreamOfGoAway();
        for (ServerStream stream : server.model.streams.values()) {
            Call call = stream.call;
            stream.verifyProof(lastStream);
            if (call.failure != null) {
                assertThat(call.failure.kind()).isIn(Kind.PROTOCOL, Kind.CONNECTION_LOST, Kind.UNPROCESSED);
            }
            // This call requested no data until the connection closed, so the transport had to buffer its whole
            // response.
            if (call.request.hasOpenBody()) {
                assertThat(call.responseBytes).isLessThanOrEqualTo(Client.MAX_HELD);
            }
        }
    }

    private int lastStreamOfGoAway() {
        ByteBuffer frames = ByteBuffer.wrap(bytes);
        int last = Integer.MAX_VALUE;
        int start = 0;
        while (start + Frame.HEADER_LENGTH + Integer.BYTES <= bytes.length) {
            if (frames.get(start + 3) == Frame.GOAWAY) {
                last = Math.min(last, frames.getInt(start + Frame.HEADER_LENGTH) & Integer.MAX_VALUE);
            }
            start += Frame.HEADER_LENGTH + (frames.getInt(start) >>> Byte.SIZE);
        }
        return last;
    }
}
