package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import org.apache.hc.core5.http.nio.command.RequestExecutionCommand;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.reactor.Command;
import org.apache.hc.core5.reactor.IOSession;
import org.jspecify.annotations.Nullable;

/**
 * A session that strictly enforces suspended reading (T3.8), and checks an HTTP/1.1 socket before reusing it (T4.5,
 * T7.4).
 *
 * <p>HttpCore suspends reading only by clearing OP_READ. Within the current event, its chunk decoder keeps reading as
 * long as the socket has data, so a fast server can force 100 MB on the consumer. HttpCore also sends requests on
 * connections that the server has closed.
 */
final class StrictSession extends ForwardingSession {
    private final IOSession session;
    private final boolean isShared;
    private volatile boolean suspended;
    private boolean isUsed; // Only for the I/O thread.

    /**
     * Wraps HttpCore's session.
     *
     * @param isShared whether the connection is multiplexed, in which case pending input does not mean that it is stale
     */
    StrictSession(IOSession session, boolean isShared) {
        super(session);
        this.session = session;
        this.isShared = isShared;
    }

    /**
     * While suspended, reads into an empty buffer instead of returning 0. That still detects a TLS close, which
     * HttpCore signals only once.
     */
    @Override
    public int read(ByteBuffer destination) throws IOException {
        return session.read(suspended ? ByteBuffer.allocate(0) : destination);
    }

    @Override
    public void setEventMask(int mask) {
        suspended = (mask & SelectionKey.OP_READ) == 0;
        session.setEventMask(mask);
    }

    @Override
    public void setEvent(int event) {
        if ((event & SelectionKey.OP_READ) != 0) {
            suspended = false;
        }
        session.setEvent(event);
    }

    @Override
    public void clearEvent(int event) {
        if ((event & SelectionKey.OP_READ) != 0) {
            suspended = true;
        }
        session.clearEvent(event);
    }

    /**
     * Returns the next command. Before a request reuses an HTTP/1.1 connection, checks the socket for EOF or
     * unsolicited bytes; the I/O thread has already handled everything it read earlier. If the connection is stale,
     * closes it and cancels the request, which {@link UnsentRequests} then retries on another connection.
     */
    @Override
    public @Nullable Command poll() {
        Command next = session.poll();
        if (next instanceof RequestExecutionCommand && !isShared) {
            if (isUsed && hasInput()) {
                session.close(CloseMode.IMMEDIATE);
                next.cancel();
                return session.poll();
            }
            isUsed = true;
        }
        return next;
    }

    private boolean hasInput() {
        try {
            return session.channel().read(ByteBuffer.allocate(1)) != 0;
        } catch (IOException broken) {
            return true;
        }
    }
}
