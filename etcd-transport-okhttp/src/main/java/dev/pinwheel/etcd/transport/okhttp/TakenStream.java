package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.net.Socket;
import okhttp3.Call;
import org.jspecify.annotations.Nullable;

/**
 * The place of a call on an HTTP/2 connection.
 *
 * @param tcp the connection's socket, below TLS; null if it is a customizer's
 */
record TakenStream(StreamLimit limit, Call call, @Nullable Socket tcp) {

    void release() {
        limit.release(call);
    }

    /**
     * Closes the connection if all its calls are cancelled. Nothing else ends a write that the server does not read.
     *
     * @return false if another call still needs the connection
     */
    boolean closeIfAbandoned() {
        if (tcp == null) {
            return true;
        }
        if (!limit.giveUpIfAbandoned()) {
            return false;
        }
        try {
            tcp.close();
        } catch (IOException failed) {
            // The socket is closed all the same.
        }
        return true;
    }
}
