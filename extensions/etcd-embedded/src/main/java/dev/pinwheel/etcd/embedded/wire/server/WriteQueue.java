package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** The bytes to send on one connection. Used on the server's thread only. */
final class WriteQueue {
    private final Queue<Item> items = new ArrayDeque<>();
    private long size;

    private record Item(ByteBuffer bytes, Runnable onSent) {}

    void add(byte[] bytes, Runnable onSent) {
        items.add(new Item(ByteBuffer.wrap(bytes), onSent));
        size += bytes.length;
    }

    /** Writes as many bytes as the socket and the rate limit allow. */
    void flush(NonBlockingSocket socket, RateLimit rateLimit) throws IOException {
        socket.flush();
        for (Item item = items.peek(); item != null && !rateLimit.isReached(); item = items.peek()) {
            write(item.bytes(), socket, rateLimit);
            if (item.bytes().hasRemaining()) {
                return;
            }
            items.remove();
            item.onSent().run();
        }
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /** Returns the number of unsent bytes. */
    long size() {
        return size;
    }

    void clear() {
        items.clear();
        size = 0;
    }

    private void write(ByteBuffer bytes, NonBlockingSocket socket, RateLimit rateLimit) throws IOException {
        int before = bytes.position();
        int end = bytes.limit();
        bytes.limit(before + Math.min(end - before, rateLimit.left()));
        socket.write(bytes);
        bytes.limit(end);
        int count = bytes.position() - before;
        size -= count;
        rateLimit.take(count);
    }
}
