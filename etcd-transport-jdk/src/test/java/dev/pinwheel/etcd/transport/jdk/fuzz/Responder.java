package dev.pinwheel.etcd.transport.jdk.fuzz;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.hpack.HpackEncoder;
import org.eclipse.jetty.http2.hpack.HpackException;

/**
 * Sends responses in all the forms that HTTP/2 allows. Headers go through Jetty's HPACK encoder, which uses the dynamic
 * table and Huffman coding.
 */
final class Responder {
    private static final int NO_PADDING = -1;

    private final Server server;
    private final Choices choices;
    private final HpackEncoder encoder = new HpackEncoder();

    Responder(Server server, Choices choices) {
        this.server = server;
        this.choices = choices;
        encoder.setMaxHeaderListSize(1 << 20);
    }

    /** Returns random headers, which may repeat, overflow the HPACK table, or span several frames. */
    static Headers headers(Choices choices) {
        Headers headers = Headers.none();
        for (int i = choices.below(4); i > 0; i--) {
            String name = choices.of(List.of("x-a", "x-b", "grpc-timeout", "user-agent"));
            headers =
                    headers.with(name, choices.of(List.of("a", "B", "~")).repeat(choices.of(1, 2, 127, 1_300, 9_000)));
        }
        return headers;
    }

    /** Sends the next part of a response. */
    void goOn(ServerStream stream) throws IOException {
        int step = choices.below(8);
        if (!stream.hasHead && step == 7) {
            block(stream, 103, headers(choices), false);
        } else if (!stream.hasHead) {
            head(stream, step == 6);
        } else if (step == 7) {
            end(stream);
        } else if (step == 6) {
            fillWindow(stream, choices.of(0, Frame.MAX_PAYLOAD, Frame.MAX_PAYLOAD, 1_000));
        } else {
            data(stream, choices.of(1, 0, 100, 8_193, Frame.MAX_PAYLOAD), padding(), step == 5);
        }
    }

    /**
     * Sends one more byte and then ends the response. The extra byte checks that the client replenishes an exhausted
     * flow-control window.
     */
    void finish(ServerStream stream) throws IOException {
        if (!stream.hasHead) {
            head(stream, false);
        }
        if (data(stream, 1, NO_PADDING, false)) {
            end(stream);
        }
    }

    private void head(ServerStream stream, boolean isLast) throws IOException {
        stream.hasHead = true;
        stream.head = headers(choices);
        block(stream, 200, stream.head, isLast);
    }

    private void end(ServerStream stream) throws IOException {
        stream.trailers = headers(choices).with("grpc-status", "0");
        block(stream, 0, stream.trailers, true);
    }

    private void fillWindow(ServerStream stream, int length) throws IOException {
        while (room(stream) > 0) {
            data(stream, length, length == 0 ? 255 : NO_PADDING, false);
        }
    }

    private int room(ServerStream stream) {
        return (int) Math.min(Frame.MAX_PAYLOAD, Math.min(stream.responseWindow, server.model.responseWindow));
    }

    private int padding() {
        return choices.of(NO_PADDING, NO_PADDING, 0, 255);
    }

    /** Sends as much of a frame as the windows allow. Returns false if they are closed. */
    private boolean data(ServerStream stream, int wanted, int wantedPadding, boolean isLast) throws IOException {
        int room = room(stream);
        if (room <= 0) {
            return false;
        }
        int padding = Math.min(wantedPadding, room - 1);
        int length = Math.min(wanted, room - padding - 1);
        byte[] content = Content.bytes(stream.call.number, stream.responseBytes, length);
        stream.responseBytes += length;
        send(Frame.DATA, isLast ? Frame.END_STREAM : 0, stream, content, padding);
        return true;
    }

    private void block(ServerStream stream, int status, Headers headers, boolean isLast) throws IOException {
        int priority = choices.of(0, 0, 5);
        byte[] block = encode(priority, status, headers);
        int end = Math.min(block.length, priority + choices.of(16_000, 16_000, 0, 1, 7));
        int flags = (isLast ? Frame.END_STREAM : 0) | (priority > 0 ? Frame.HAS_PRIORITY : 0);
        send(Frame.HEADERS, flags | endHeaders(end, block), stream, Arrays.copyOf(block, end), padding());
        for (int start = end; start < block.length; start = end) {
            end = Math.min(block.length, start + choices.of(Frame.MAX_PAYLOAD, 1, 100));
            send(Frame.CONTINUATION, endHeaders(end, block), stream, Arrays.copyOfRange(block, start, end), NO_PADDING);
        }
    }

    private static int endHeaders(int end, byte[] block) {
        return end == block.length ? Frame.END_HEADERS : 0;
    }

    /** Encodes a header block, prefixed with {@code zeros} zero bytes. Pass status 0 for trailers. */
    private byte[] encode(int zeros, int status, Headers headers) {
        HttpFields.Mutable fields = HttpFields.build();
        headers.fields().forEach(field -> fields.add(field.name(), field.value()));
        ByteBuffer block = ByteBuffer.allocate(64 * 1024).position(zeros);
        try {
            encoder.setTableCapacity(choices.of(4_096, 4_096, 4_096, 100, 0));
            encoder.encode(
                    block,
                    status == 0
                            ? new MetaData(HttpVersion.HTTP_2, fields)
                            : new MetaData.Response(status, null, HttpVersion.HTTP_2, fields));
        } catch (HpackException refused) {
            throw new AssertionError(refused);
        }
        return Arrays.copyOf(block.array(), block.position());
    }

    private void send(int type, int flags, ServerStream stream, byte[] content, int padding) throws IOException {
        if (padding == NO_PADDING) {
            server.send(new Frame(type, flags, stream.id, content));
            return;
        }
        ByteBuffer padded = ByteBuffer.allocate(1 + content.length + padding);
        server.send(new Frame(
                type,
                flags | Frame.PADDED,
                stream.id,
                padded.put((byte) padding).put(content).array()));
    }
}
