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
 * A session that reads nothing while reading is suspended (T3.8), and that checks the socket before each request but
 * the first (T4.5, T7.4).
 *
 * <p>HttpCore suspends reading only by clearing the read event. Its decoder of chunks reads on within the current event
 * as long as the socket has bytes. From a fast server that can be 100 MB, which the consumer must take. And HttpCore
 * sends requests on connections that the server has ended.
 */
final class StrictSession extends ForwardingSession {
    private final IOSession session;
    private final boolean isShared;
    private volatile boolean suspended;
    private boolean isUsed; // Only for the I/O thread.

    /**
     * Wraps HttpCore's session.
     *
     * @param isShared whether the connection carries several exchanges at a time, so that it may always have input
     */
    StrictSession(IOSession session, boolean isShared) {
        super(session);
        this.session = session;
        this.isShared = isShared;
    }

    /** Reports the end of TLS even while reading is suspended, because HttpCore has only one event for that end. */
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
     * Returns the next command. Before that, the I/O thread has handled all bytes that it had read from the socket. If
     * the command is a request that this connection cannot carry, {@link UnsentRequests} sends it on another one.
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
