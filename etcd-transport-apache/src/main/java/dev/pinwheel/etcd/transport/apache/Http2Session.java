package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import org.apache.hc.core5.http2.frame.RawFrame;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.NamedEndpoint;
import org.apache.hc.core5.reactor.Command;
import org.apache.hc.core5.reactor.ProtocolIOSession;
import org.apache.hc.core5.reactor.ssl.SSLBufferMode;
import org.apache.hc.core5.reactor.ssl.SSLSessionInitializer;
import org.apache.hc.core5.reactor.ssl.SSLSessionVerifier;
import org.apache.hc.core5.reactor.ssl.TlsDetails;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * The session of an HTTP/2 connection, which sends all frames of an event at once.
 *
 * <p>HttpCore makes a system call for each frame, of which a unary call has three, and wakes its own thread up after
 * each. That takes a tenth of the time of a call.
 */
final class Http2Session extends ForwardingSession implements ProtocolIOSession {
    private final ProtocolIOSession session;
    private final BooleanSupplier isAtStreamLimit;
    private final Lock lock;
    private boolean isInputHidden; // Only for the I/O thread.

    // Guarded by the lock.
    private final Http2Output output;
    private @Nullable Thread handler; // Of the current event.
    private boolean needsOutput; // HttpCore wants to continue with its output.
    private boolean isAwaited; // Another thread has asked for output since the beginning of the event.

    /**
     * Wraps HttpCore's session.
     *
     * @param isAtStreamLimit whether requests have to stay in the queue; only the I/O thread asks it
     */
    Http2Session(ProtocolIOSession session, BooleanSupplier isAtStreamLimit) {
        super(session);
        this.isAtStreamLimit = isAtStreamLimit;
        this.session = session;
        this.lock = session.getLock();
        this.output = new Http2Output(session);
    }

    /** Called by the I/O thread before it handles an event: from now on, frames wait for the end of the event. */
    void begin() {
        lock.lock();
        try {
            handler = Thread.currentThread();
            needsOutput = hasOutputEvent();
            isAwaited = false;
        } finally {
            lock.unlock();
        }
    }

    /** Called by the I/O thread after an event. */
    void end() throws IOException {
        lock.lock();
        try {
            handler = null;
            output.insertWaitingFrames();
            output.flush();
            boolean isNeeded = needsOutput || isAwaited || output.hasUnsentBytes();
            if (isNeeded && !hasOutputEvent()) {
                session.setEvent(SelectionKey.OP_WRITE);
            } else if (!isNeeded && hasOutputEvent()) {
                session.clearEvent(SelectionKey.OP_WRITE);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether HttpCore wants to continue with its output. */
    boolean needsOutput() {
        lock.lock();
        try {
            return needsOutput;
        } finally {
            lock.unlock();
        }
    }

    private boolean hasOutputEvent() {
        return session.isOpen() && (session.getEventMask() & SelectionKey.OP_WRITE) != 0;
    }

    /** Sends a frame in order with HttpCore's own, for which HttpCore has no method. Only during an event. */
    void send(RawFrame frame) {
        lock.lock();
        try {
            output.add(frame);
            needsOutput = true; // A reset can make room for a queued request.
        } finally {
            lock.unlock();
        }
    }

    /** Sets whether the socket appears to have no input. Only for the I/O thread. */
    void hideInput(boolean isHidden) {
        isInputHidden = isHidden;
    }

    @Override
    public int read(ByteBuffer destination) throws IOException {
        return isInputHidden ? 0 : session.read(destination);
    }

    /** Takes what fits. */
    @Override
    public int write(ByteBuffer source) throws IOException {
        lock.lock();
        try {
            return output.write(source, handler != null);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void setEvent(int event) {
        lock.lock();
        try {
            if (event == SelectionKey.OP_WRITE && Thread.currentThread().equals(handler)) {
                needsOutput = true;
            } else {
                isAwaited = true;
                session.setEvent(event);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void clearEvent(int event) {
        lock.lock();
        try {
            if (event == SelectionKey.OP_WRITE && Thread.currentThread().equals(handler)) {
                needsOutput = false;
            } else {
                session.clearEvent(event);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the next request, unless it would exceed the server's limit of streams (T8.13), or overtake the reset
     * that makes room for it. Outside an event, HttpCore only asks in order to fail the requests of a connection that
     * has ended.
     */
    @Override
    public @Nullable Command poll() {
        lock.lock();
        try {
            output.insertWaitingFrames();
            boolean mustWait = Thread.currentThread().equals(handler)
                    && (isAtStreamLimit.getAsBoolean() || output.hasWaitingFrames());
            return mustWait ? null : session.poll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void enqueue(Command command, Command.Priority priority) {
        lock.lock();
        try {
            isAwaited = true;
            session.enqueue(command, priority);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        close(CloseMode.GRACEFUL);
    }

    /** Sends what HttpCore has written before, such as GOAWAY. */
    @Override
    public void close(CloseMode mode) {
        lock.lock();
        try {
            output.flush();
        } catch (IOException broken) {
            // Then the server does not need it any more.
        } finally {
            lock.unlock();
            session.close(mode);
        }
    }

    // The other methods only forward.

    @Override
    public NamedEndpoint getInitialEndpoint() {
        return session.getInitialEndpoint();
    }

    @Override
    public @Nullable TlsDetails getTlsDetails() {
        return session.getTlsDetails();
    }

    @Override
    public void startTls(
            SSLContext context,
            NamedEndpoint endpoint,
            SSLBufferMode buffers,
            SSLSessionInitializer initializer,
            SSLSessionVerifier verifier,
            Timeout timeout) {
        session.startTls(context, endpoint, buffers, initializer, verifier, timeout);
    }
}
