package dev.pinwheel.etcd.spi.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/**
 * Checks an idle HTTP/1.1 connection before the next request. It must not be used if the server has ended it, or has
 * sent bytes that no request had asked for: they would be read as the next response.
 *
 * <p>To find the end of a connection takes five system calls, a tenth of the time of a short call. So a connection that
 * was in use during the last millisecond is not checked for its end, which could as well arrive after the check.
 */
public final class IdleChannel {
    private static final long JUST_USED_NANOS = Duration.ofMillis(1).toNanos();

    private IdleChannel() {}

    /**
     * Returns whether a connection can be used. If not, it must be closed, because this method may have read a byte.
     *
     * @param channel may block, or be registered with a selector; it keeps its mode
     * @param idleNanos the time since the connection was in use
     */
    public static boolean isUsable(SocketChannel channel, long idleNanos) throws IOException {
        return needsNoCheck(channel, idleNanos) || isSilent(channel);
    }

    /**
     * Returns whether a connection can be used without a further check: it was in use during the last millisecond, and
     * has no unread bytes. Reads nothing.
     */
    public static boolean needsNoCheck(SocketChannel channel, long idleNanos) throws IOException {
        return idleNanos < JUST_USED_NANOS && channel.socket().getInputStream().available() == 0;
    }

    private static boolean isSilent(SocketChannel channel) throws IOException {
        boolean blocks = channel.isBlocking();
        channel.configureBlocking(false);
        try {
            return channel.read(ByteBuffer.allocate(1)) == 0;
        } finally {
            channel.configureBlocking(blocks);
        }
    }
}
