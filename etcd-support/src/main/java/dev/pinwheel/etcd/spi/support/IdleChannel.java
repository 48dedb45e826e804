package dev.pinwheel.etcd.spi.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/**
 * Checks whether an idle HTTP/1.1 connection can be reused. It cannot if the server has closed it, or has sent
 * unsolicited bytes, which would be read as the next response.
 *
 * <p>The check for a closed connection is skipped if the connection was used within the last millisecond. That check
 * takes five system calls, a tenth of a short call's time, and the server could just as well close the connection right
 * after it.
 *
 * <p>If your stack doesn't expose a {@code SocketChannel}, as with Netty, keep reading while the connection is idle,
 * and close it on any byte or end of input. That alone misses bytes that the event loop has not read yet. So before
 * each reuse, also read once without blocking, on the connection's own thread, and send the request only if that read
 * has finished and found nothing. Bytes left in the HTTP decoder or the TLS layer after a response count as unread too.
 * If your stack can't make these checks, it can return one request's response for another.
 */
public final class IdleChannel {
    private static final long JUST_USED_NANOS = Duration.ofMillis(1).toNanos();

    private IdleChannel() {}

    /**
     * Returns whether a connection can be used. If not, it must be closed, because this method may have read a byte.
     *
     * @param channel a blocking channel, or one registered with a selector; its blocking mode is preserved
     * @param idleNanos the time since the connection was last used
     */
    public static boolean isUsable(SocketChannel channel, long idleNanos) throws IOException {
        return needsNoCheck(channel, idleNanos) || isSilent(channel);
    }

    /**
     * Returns whether a connection can be used without a further check: it was last used during the last millisecond,
     * and has no unread bytes. Reads nothing.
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
