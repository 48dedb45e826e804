package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.IdleChannel;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLSocket;

/** Checks an idle HTTP/1.1 connection before reuse, because OkHttp may send on one that the server has closed. */
final class IdleSocket {
    private static final int MIN_TIMEOUT_MILLIS = 1;

    private IdleSocket() {}

    /**
     * Whether the connection is open and no byte has been received since its last response. If not, the socket must be
     * closed, because this method may have read a byte.
     */
    static boolean isReusable(Socket socket) {
        try {
            if (!(socket.getInputStream() instanceof Http1Input input)) {
                return isSilent(socket, Long.MAX_VALUE);
            }
            return input.isReusable() && isSilent(socket, input.idleNanos());
        } catch (IOException broken) {
            return false;
        }
    }

    private static boolean isSilent(Socket socket, long idleNanos) throws IOException {
        SocketChannel channel = socket.getChannel();
        if (channel == null) {
            return isSilentShortly(socket);
        }
        if (!(socket instanceof SSLSocket)) {
            return IdleChannel.isUsable(channel, idleNanos);
        }
        // Pending bytes may be a harmless session ticket, so read through the TLS socket to find out.
        return socket.getInputStream().available() == 0
                && (IdleChannel.needsNoCheck(channel, idleNanos) || !isReadable(channel) || isSilentShortly(socket));
    }

    private static boolean isReadable(SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        try (Selector selector = channel.provider().openSelector()) {
            channel.register(selector, SelectionKey.OP_READ);
            return selector.selectNow() > 0;
        } finally {
            channel.configureBlocking(true);
        }
    }

    private static boolean isSilentShortly(Socket socket) throws IOException {
        int before = socket.getSoTimeout();
        socket.setSoTimeout(MIN_TIMEOUT_MILLIS);
        try {
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException silent) {
            return true;
        } finally {
            socket.setSoTimeout(before);
        }
    }
}
