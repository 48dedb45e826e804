package dev.pinwheel.etcd.spi.support;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns an HTTP stack's callbacks for one exchange, which may come from any thread, into the serial signals that a
 * {@link ResponseListener} expects.
 *
 * <p>The adapter calls {@link #headers}, {@link #data}, and finally {@link #complete} or {@link #fail}. This class
 * decides when to signal the listener. It reads one chunk ahead of demand, so that it detects the end of the response
 * promptly without buffering more.
 *
 * <p>If the listener or {@link OpenExchanges#close} ends the exchange early, the terminal signal waits until the stack
 * has reported its own end. Only then is it certain whether the request was sent.
 *
 * <p>Thread-safe. Holds no lock while it calls the listener or the stack.
 */
public final class SerialExchange implements Exchange {

    /** The HTTP stack's side of an exchange, which the adapter implements. */
    public interface Stack {

        /**
         * Reads one chunk. The adapter responds with one call of {@link SerialExchange#data},
         * {@link SerialExchange#complete} or {@link SerialExchange#fail}, now or later, on any thread.
         *
         * <p>Never called before {@link SerialExchange#headers}, or before the listener has received the previous
         * chunk.
         */
        void read();

        /**
         * Aborts the stack's exchange immediately, so that the server sees it. The adapter must call
         * {@link SerialExchange#fail} or {@link SerialExchange#complete} within a second. Called at most once.
         *
         * @param reason for stacks that accept a cause
         */
        void abort(TransportException reason);

        /**
         * Implements {@link Exchange#withdraw}. May be called from any thread, even during {@link #abort}. After
         * returning true, the adapter must fail the exchange as not sent, at the latest when it is aborted.
         *
         * <p>When a host drops connection attempts, the client calls {@code Exchange.withdraw()} on the writes that are
         * waiting for it. If the result is true, the client cancels the exchange and sends the write to another member.
         * The default result, false, is always allowed, but the write then has to wait for the connect timeout.
         *
         * <p><b>A wrong {@code true} can apply a write twice</b>, so return it only if no byte of the request has been
         * sent and none ever will be, even if a connection becomes ready before {@code abort} is called. Checking a
         * "sent" flag isn't enough: sending and withdrawing must compete in one atomic step, such as a compare-and-set
         * or removal from the stack's queue.
         *
         * <ul>
         *   <li><b>If it's too late</b>, return false and leave the exchange unchanged. In particular, don't mark the
         *       request as unsent, or a later failure will be misreported.
         *   <li><b>A second call</b> after a successful withdrawal may return true or false, but the request must stay
         *       withdrawn. {@code SerialExchange} returns false without calling your stack once you have failed or
         *       completed the exchange.
         *   <li><b>Fail a withdrawn request</b> by calling {@code SerialExchange.fail}, either right away or in
         *       {@code abort}, which follows when the client cancels. The exception must report the request as not
         *       sent, as in {@code new TransportException(Kind.CANCELLED, true, "withdrawn", null)}. Don't wait for the
         *       stack to report the failure: it may never call back for a request that you removed from its queue.
         *   <li><b>If the pool grants a connection afterwards</b>, your transport must return or close it, and release
         *       any permit exactly once. Neither the client nor {@code SerialExchange} does that for you. Do it in the
         *       callback that receives the connection, when it finds that the request was withdrawn.
         * </ul>
         */
        default boolean withdraw() {
            return false;
        }

        /**
         * Sends a part of an open request body without blocking. Calls are serial, and stop after the last part.
         *
         * @param isLast whether the request ends with this part
         */
        default void send(byte[] data, boolean isLast) {
            throw new UnsupportedOperationException("this adapter does not support open request bodies");
        }
    }

    private enum Body {
        IDLE,
        READING
    }

    private enum Complete {
        COMPLETE
    }

    private static final int MAX_CHUNK = 65_536;

    private final Consumer<SerialExchange> whenEnded;
    private final Executor signals;
    private final AtomicInteger work =
            new AtomicInteger(1); // Starts at 1, which holds back all signals until onStart has returned.
    private final AtomicLong demand = new AtomicLong();
    private final AtomicBoolean aborted = new AtomicBoolean();
    private final AtomicReference<@Nullable TransportException> decided = new AtomicReference<>();
    private final OpenBody request = new OpenBody();

    // Written by any thread, read by the one thread that is emitting.
    private volatile @Nullable Stack stack;
    private volatile @Nullable ResponseHead head;
    private volatile Object body = Body.IDLE;
    private volatile @Nullable Headers trailers;
    private volatile @Nullable Object terminal;

    private volatile @Nullable Runnable afterEnd;

    // Set before the terminal signal. Until then the listener can still cancel the exchange.
    private volatile boolean finished;

    // Used only by the thread that is emitting. The listener is null after the end, so that it can be collected.
    private @Nullable ResponseListener listener;
    private boolean headDelivered;

    SerialExchange(ResponseListener listener, Executor signals, Consumer<SerialExchange> whenEnded) {
        this.listener = listener;
        this.signals = signals;
        this.whenEnded = whenEnded;
    }

    /** Signals onStart. Returns whether the request may be sent. */
    boolean start(ResponseListener starting) {
        try {
            starting.onStart(this);
        } catch (Throwable thrown) {
            listenerThrew(thrown);
        }
        if (decided.get() != null) {
            terminal = new TransportException(
                    Kind.CANCELLED, true, "the exchange ended before the request was sent", null);
        }
        emitUntilIdle();
        return terminal == null;
    }

    /**
     * Attaches the HTTP stack's side of the exchange. Call this as soon as that side exists. If this exchange was
     * already cancelled or closed, the stack's side is aborted immediately.
     *
     * <p>You may attach before or after you hand the request to the stack. If you attach first, {@link Stack#abort} can
     * be called before the stack has the request, and must then keep it from being sent. If you attach afterwards, the
     * handover must not block, because a cancellation has no effect until this call.
     */
    public void attach(Stack nativeSide) {
        stack = nativeSide;
        abortIfDecided();
        request.attach(nativeSide);
        emit();
    }

    /** Reports the status and the headers, but never those of a 1xx response. */
    public void headers(ResponseHead arrived) {
        head = arrived;
        emit();
    }

    /**
     * Reports a chunk that {@link Stack#read} has asked for.
     *
     * @param chunk at most 128 KiB. The stack must not use the buffer any more
     */
    public void data(ByteBuffer chunk) {
        body = chunk.hasRemaining() ? chunk : Body.IDLE;
        emit();
    }

    /** Reports the trailers, after the last chunk and before {@link #complete}. */
    public void trailers(Headers arrived) {
        trailers = arrived;
    }

    /**
     * Reports that the response is complete, after its last chunk. Ignored if completion or failure was already
     * reported.
     */
    public void complete() {
        end(Complete.COMPLETE);
    }

    /**
     * Reports that the stack's exchange has failed, or has ended after {@link Stack#abort}. Ignored if completion or
     * failure was already reported.
     *
     * @param failure what happened. Its {@link TransportException#provesUnprocessed()} is passed on even if the
     *     listener has already ended the exchange by cancelling or throwing
     */
    public void fail(TransportException failure) {
        end(failure);
    }

    /** Returns whether the listener's demand is unbounded, so that it never applies backpressure. */
    public boolean takesWholeResponse() {
        return demand.get() == Long.MAX_VALUE;
    }

    /**
     * Sets an action to run after the terminal signal. Must be called before the adapter can complete or fail the
     * exchange.
     */
    void afterEnd(Runnable action) {
        afterEnd = action;
    }

    /** Returns whether the terminal signal was sent. */
    boolean isEnded() {
        return finished;
    }

    @Override
    public void request(long chunks) {
        if (chunks <= 0) {
            IllegalArgumentException wrong = new IllegalArgumentException("chunks must be positive: " + chunks);
            decide(new TransportException(
                    Kind.LISTENER, false, "the listener requested an invalid number of chunks: " + chunks, wrong));
            return;
        }
        demand.accumulateAndGet(chunks, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
        emit();
    }

    @Override
    public boolean withdraw() {
        Stack nativeSide = stack;
        return nativeSide != null && terminal == null && nativeSide.withdraw();
    }

    @Override
    public void cancel() {
        decide(new TransportException(Kind.CANCELLED, false, "cancelled by the listener", null));
    }

    @Override
    public void send(byte[] data, boolean isLast) {
        request.send(data, isLast);
    }

    void close() {
        decide(new TransportException(Kind.CLOSED, false, "the transport was closed", null));
    }

    private void listenerThrew(Throwable thrown) {
        decide(new TransportException(Kind.LISTENER, false, "the listener threw " + thrown, thrown));
    }

    private void decide(TransportException how) {
        if (!finished && decided.compareAndSet(null, how)) {
            abortIfDecided();
            emit();
        }
    }

    private void abortIfDecided() {
        Stack nativeSide = stack;
        TransportException how = decided.get();
        if (nativeSide != null && how != null && terminal == null && aborted.compareAndSet(false, true)) {
            try {
                nativeSide.abort(how);
            } catch (Throwable broken) {
                end(new TransportException(
                        Kind.OTHER, false, "the HTTP library failed to abort the request: " + broken, broken));
            }
        }
    }

    private void end(Object how) {
        if (terminal == null) {
            terminal = how;
            request.close();
        }
        emit();
    }

    /**
     * Delivers all pending signals. If the drain loop is already running, on another thread or further up this thread's
     * stack, that loop delivers them instead.
     */
    private void emit() {
        if (work.getAndIncrement() == 0) {
            signals.execute(this::emitUntilIdle);
        }
    }

    private void emitUntilIdle() {
        int missed = 1;
        do {
            ResponseListener to = listener;
            if (to != null) {
                emitTo(to);
            }
            missed = work.addAndGet(-missed);
        } while (missed != 0);
    }

    private void emitTo(ResponseListener to) {
        Object how = terminal; // Read before head and body, so that data reported before the end is not missed.
        if (decided.get() == null && !(how instanceof TransportException)) {
            emitHead(to);
            emitBody(to);
        }
        if (how != null && (decided.get() != null || how != Complete.COMPLETE || !(body instanceof ByteBuffer))) {
            if (how == Complete.COMPLETE) {
                emitTrailers(to);
            }
            finished = true;
            listener = null;
            body = Body.READING;
            emitEnd(to, how);
            whenEnded.accept(this);
            Runnable last = afterEnd;
            afterEnd = null;
            if (last != null) {
                last.run();
            }
        }
    }

    private void emitHead(ResponseListener to) {
        ResponseHead arrived = head;
        if (arrived != null && !headDelivered) {
            headDelivered = true;
            try {
                to.onHeaders(arrived);
            } catch (Throwable thrown) {
                listenerThrew(thrown);
            }
        }
    }

    private void emitBody(ResponseListener to) {
        while (headDelivered && decided.get() == null) {
            Object now = body; // Read once: the stack may replace READING with a chunk at any moment.
            if (now instanceof ByteBuffer chunk) {
                if (demand.get() == 0) {
                    return;
                }
                emitChunk(to, chunk);
            } else if (now == Body.READING || !readMore()) {
                return;
            }
        }
    }

    private void emitChunk(ResponseListener to, ByteBuffer chunk) {
        demand.updateAndGet(d -> d == Long.MAX_VALUE ? d : d - 1);
        ByteBuffer piece = chunk.slice(chunk.position(), Math.min(chunk.remaining(), MAX_CHUNK));
        chunk.position(chunk.position() + piece.remaining());
        if (!chunk.hasRemaining()) {
            body = Body.IDLE;
        }
        try {
            to.onData(piece);
        } catch (Throwable thrown) {
            listenerThrew(thrown);
        }
    }

    private void emitTrailers(ResponseListener to) {
        Headers arrived = trailers;
        if (arrived != null && decided.get() == null) {
            try {
                to.onTrailers(arrived);
            } catch (Throwable thrown) {
                listenerThrew(thrown);
            }
        }
    }

    /** Asks the stack for a chunk. Returns whether one has arrived already. */
    private boolean readMore() {
        Stack nativeSide = stack;
        if (terminal != null || nativeSide == null) {
            return false;
        }
        body = Body.READING;
        try {
            nativeSide.read();
        } catch (Throwable broken) {
            end(new TransportException(
                    Kind.OTHER, false, "the HTTP library failed to read the response: " + broken, broken));
        }
        return body != Body.READING;
    }

    private void emitEnd(ResponseListener to, Object how) {
        TransportException early = decided.get();
        try {
            if (how instanceof TransportException failure) {
                to.onFailure(early == null ? failure : ended(early, failure.provesUnprocessed(), failure));
            } else if (early == null) {
                to.onComplete();
            } else {
                to.onFailure(ended(early, false, null));
            }
        } catch (Throwable dropped) {
            // Only log the exception, because the listener cannot be signalled again after a terminal signal.
            BackgroundLog.named(SerialExchange.class.getName())
                    .log(System.Logger.Level.DEBUG, "the listener's final callback threw an exception", dropped);
        }
    }

    private static TransportException ended(TransportException early, boolean notSent, @Nullable Throwable nativeEnd) {
        Throwable cause = early.getCause();
        return new TransportException(
                early.kind(), notSent, String.valueOf(early.getMessage()), cause == null ? nativeEnd : cause);
    }
}
