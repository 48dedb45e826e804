package dev.pinwheel.etcd.transport.jdk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** A connection without TLS. */
record PlainWire(SocketChannel channel) implements Wire {
    /** Keeps writes small, because the JDK copies each one into a direct buffer that lives as long as the thread. */
    private static final int MAX_WRITE = 64 * 1024;

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (into.isDirect()) {
            return channel.read(into);
        }
        int end = into.limit();
        try {
            return channel.read(into.limit(Math.min(end, into.position() + MAX_HEAP_READ)));
        } finally {
            into.limit(end);
        }
    }

    @Override
    public boolean hasUnread() {
        return false;
    }

    @Override
    public boolean write(ByteBuffer from) throws IOException {
        int end = from.limit();
        try {
            while (from.position() < end) {
                from.limit(Math.min(end, from.position() + MAX_WRITE));
                if (channel.write(from) == 0) {
                    return false;
                }
            }
            return true;
        } finally {
            from.limit(end);
        }
    }

    @Override
    public boolean needsWrite() {
        return false;
    }
}
