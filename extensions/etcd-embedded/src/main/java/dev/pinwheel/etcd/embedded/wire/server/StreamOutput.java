package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Sends a response in HTTP/2. */
record StreamOutput(ServerStream stream, ServerRequest request, int maxPendingBytes) implements ResponseOutput {
    /** Connection-specific headers, which HTTP/2 forbids. */
    private static final Set<String> FORBIDDEN = Set.of("connection", "keep-alive", "transfer-encoding", "upgrade");

    @Override
    public void send(ServerExchange exchange, ResponseHead head, byte[] body) {
        byte[] block = block(head, body.length);
        byte[] copy = hasNoBody(head) ? new byte[0] : body.clone();
        stream.run(() -> {
            stream.sendHeaders(block);
            stream.sendData(copy, () -> {});
            exchange.finish();
            stream.end();
        });
    }

    @Override
    public Body open(ServerExchange exchange, ResponseHead head) {
        byte[] block = block(head, -1);
        stream.run(() -> stream.sendHeaders(block));
        return new StreamBody(exchange, hasNoBody(head));
    }

    private boolean hasNoBody(ResponseHead head) {
        return request.isHead() || head.excludesBody();
    }

    private static byte[] block(ResponseHead head, int length) {
        List<Header> fields = new ArrayList<>();
        fields.add(new Header(":status", Integer.toString(head.status())));
        for (Header field : head.headers().fields()) {
            String name = field.name().toLowerCase(Locale.ROOT);
            if (!FORBIDDEN.contains(name)) {
                fields.add(new Header(name, field.value()));
            }
        }
        if (length >= 0 && !head.excludesBody() && !head.headers().contains("Content-Length")) {
            fields.add(new Header("content-length", Integer.toString(length)));
        }
        if (!head.headers().contains("Date")) {
            fields.add(new Header("date", Framing.date()));
        }
        return HpackEncoder.encode(fields);
    }

    /** The body of a response whose length is unknown. */
    private final class StreamBody implements Body {
        private final ServerExchange exchange;
        private final boolean isEmpty;
        private long pending; // Used on the server's thread only.

        StreamBody(ServerExchange exchange, boolean isEmpty) {
            this.exchange = exchange;
            this.isEmpty = isEmpty;
        }

        @Override
        public void send(byte[] bytes, Runnable onSent) {
            byte[] copy = isEmpty ? new byte[0] : bytes.clone();
            stream.run(() -> {
                pending += copy.length;
                if (pending > maxPendingBytes) {
                    stream.reset(ErrorCode.ENHANCE_YOUR_CALM);
                    exchange.notifyClientGone();
                    return;
                }
                stream.sendData(copy, () -> {
                    pending -= copy.length;
                    onSent.run();
                });
            });
        }

        @Override
        public void end() {
            stream.run(() -> {
                exchange.finish();
                stream.end();
            });
        }
    }
}
