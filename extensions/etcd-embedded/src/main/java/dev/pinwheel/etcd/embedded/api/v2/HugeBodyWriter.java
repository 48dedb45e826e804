package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.wire.server.ResponseHead;
import dev.pinwheel.etcd.embedded.wire.server.ResponseStream;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/** Streams a body that is too large to hold in memory. Writes each chunk only after the previous one has been sent. */
final class HugeBodyWriter {
    private static final byte[] START = "{\"action\":\"".getBytes(StandardCharsets.US_ASCII);

    private final ServerExchange exchange;
    private final RequestRecord record;
    private final ResponseStream body;
    private final byte[] filler = new byte[64 * 1_024];
    private long left;

    HugeBodyWriter(ServerExchange exchange, RequestRecord record, Fault.HugeBody fault) {
        this.exchange = exchange;
        this.record = record;
        this.left = fault.bytes();
        Headers json = Headers.of("Content-Type", "application/json");
        Headers headers = fault.framing() == Fault.BodyFraming.CONTENT_LENGTH
                ? json.with("Content-Length", Long.toString(fault.bytes()))
                : json;
        this.body = exchange.stream(ResponseHead.of(200, headers));
        Arrays.fill(filler, (byte) 'x');
    }

    void start() {
        send(START);
    }

    private void send(byte[] bytes) {
        int count = (int) Math.min(left, bytes.length);
        left -= count;
        // Schedule the next chunk, because a direct call could overflow the stack.
        body.write(Arrays.copyOf(bytes, count), () -> exchange.connection().schedule(Duration.ZERO, this::sendNext));
    }

    private void sendNext() {
        if (left > 0) {
            send(filler);
        } else {
            record.answered(200);
            body.end();
        }
    }
}
