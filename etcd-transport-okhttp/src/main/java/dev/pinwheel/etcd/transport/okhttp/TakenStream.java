package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.net.Socket;
import okhttp3.Call;
import org.jspecify.annotations.Nullable;

/**
 * A call's slot in an HTTP/2 connection's {@link StreamLimit}.
 *
 * @param tcp the underlying TCP socket, or null if a customizer supplied the socket
 */
record TakenStream(StreamLimit limit, Call call, @Nullable Socket tcp) {

    void release() {
        limit.release(call);
    }

    /**
     * Closes the connection if all its calls are cancelled. This is the only way to abort an OkHttp write that the
     * server is not reading.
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
            // The socket is closed even if close() throws.
        }
        return true;
    }
}
