package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.ConnectionSilence;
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
 * Wraps an HTTP/2 connection's session to batch all frames from one I/O event into a single write.
 *
 * <p>HttpCore would make a system call and wake its own thread for every frame. A unary call has three frames, so that
 * accounts for a tenth of its time.
 */
final class Http2Session extends ForwardingSession implements ProtocolIOSession {
    private final ProtocolIOSession session;
    private final BooleanSupplier isAtStreamLimit;
    private final Lock lock;
    private final ConnectionSilence silence = new ConnectionSilence();
    private boolean isInputHidden; // Only for the I/O thread.

    // Guarded by the lock.
    private final Http2Output output;
    private @Nullable Thread handler; // The thread that is handling an I/O event, or null between events.
    private boolean needsOutput; // Whether HttpCore has more to write.
    private boolean isAwaited; // Another thread has asked for output since the beginning of the event.

    /**
     * Wraps HttpCore's session.
     *
     * @param isAtStreamLimit whether requests must stay queued; called only on the I/O thread
     */
    Http2Session(ProtocolIOSession session, BooleanSupplier isAtStreamLimit) {
        super(session);
        this.isAtStreamLimit = isAtStreamLimit;
        this.session = session;
        this.lock = session.getLock();
        this.output = new Http2Output(session);
    }

    ConnectionSilence silence() {
        return silence;
    }

    /** Starts buffering frames until {@link #end}. The I/O thread calls this before it handles an event. */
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

    /** Flushes the buffered frames. The I/O thread calls this after it handles an event. */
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

    /** Returns whether HttpCore has more to write. */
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

    /**
     * Queues one of our own frames after HttpCore's pending frames. HttpCore has no API for this. Must be called
     * between {@link #begin} and {@link #end}.
     */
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

    /** Writes or buffers as many bytes as possible. */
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
     * Returns the next queued request, unless it would exceed the server's stream limit (T8.13) or overtake the
     * RST_STREAM that frees its slot. Outside an I/O event nothing is held back, because HttpCore then polls only to
     * fail a closed connection's requests.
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

    /** Flushes buffered frames, such as GOAWAY, before closing. Resets a silent connection. */
    @Override
    public void close(CloseMode mode) {
        lock.lock();
        try {
            output.flush();
        } catch (IOException broken) {
            // The connection is broken, so the buffered frames no longer matter.
        } finally {
            lock.unlock();
            session.close(silence.isSilent() ? CloseMode.IMMEDIATE : mode); // IMMEDIATE sets SO_LINGER to 0.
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
