package dev.pinwheel.etcd.spi.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A fake HTTP stack that records its calls as strings, such as "read" or "abort CANCELLED". It never responds, so tests
 * pass the response to the exchange directly.
 */
final class RecordingStack implements SerialExchange.Stack {
    final List<String> calls = new ArrayList<>();

    @Override
    public void read() {
        calls.add("read");
    }

    @Override
    public void abort(TransportException reason) {
        calls.add("abort " + reason.kind());
    }

    @Override
    public void send(byte[] data, boolean isLast) {
        calls.add((isLast ? "send last " : "send ") + new String(data, UTF_8));
    }

    static ResponseHead head() {
        return new ResponseHead(200, "HTTP/1.1", Headers.none());
    }

    static TransportException lost() {
        return new TransportException(Kind.CONNECTION_LOST, false, "lost", null);
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
