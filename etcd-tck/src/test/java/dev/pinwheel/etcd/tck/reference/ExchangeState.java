package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The thread-safe state of an exchange. The exchange's thread waits on this object, and other threads use it to request
 * chunks or to abort the exchange (T3.4, T4.1, T4.2).
 *
 * <p>The first abort closes the connection in use. Later aborts are ignored.
 */
final class ExchangeState {
    private final Flaws flaws;

    // All of these fields are guarded by this object's monitor.
    private long demand;
    private Phase phase = Phase.QUEUED;
    private @Nullable SocketChannel inUse;
    private @Nullable TransportException early;
    private boolean over;
    private boolean sparing;
    private boolean inBody;
    private boolean isWithdrawn;

    ExchangeState(Flaws flaws) {
        this.flaws = flaws;
    }

    synchronized void demand(long chunks) {
        if (flaws.has(Flaw.FORGETS_EARLIER_DEMAND)) {
            demand = chunks;
        } else if (flaws.has(Flaw.LETS_DEMAND_OVERFLOW)) {
            demand += chunks;
        } else {
            demand = demand + chunks < 0 ? Long.MAX_VALUE : demand + chunks;
        }
        notifyAll();
    }

    synchronized boolean hasDemand() {
        return demand > 0;
    }

    synchronized void awaitDemand() throws ExchangeAbortedException, InterruptedException {
        while (demand <= 0 && early == null) {
            wait();
        }
        check();
    }

    /** Waits until the listener has requested a chunk, then decrements the demand. */
    synchronized void takeDemand() throws ExchangeAbortedException, InterruptedException {
        awaitDemand();
        if (demand != Long.MAX_VALUE) {
            demand--;
        }
    }

    /** Waits for the future's result, or throws if the exchange is aborted first. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback only wakes this thread.
    <T> T await(CompletableFuture<T> future) throws ExchangeAbortedException, InterruptedException, ExecutionException {
        future.whenComplete((_, _) -> wake());
        synchronized (this) {
            while (!future.isDone() && early == null) {
                wait();
            }
            check();
        }
        return future.get();
    }

    /** Like {@link #await}, but defers interrupts until the future is done. */
    <T> T awaitUninterrupted(CompletableFuture<T> future)
            throws ExchangeAbortedException, InterruptedException, ExecutionException {
        try {
            return await(future);
        } catch (InterruptedException later) {
            try {
                return awaitUninterrupted(future);
            } finally {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized void wake() {
        notifyAll();
    }

    synchronized Phase phase() {
        return phase;
    }

    /** Advances to the next phase, unless the exchange was withdrawn or aborted. */
    synchronized void enter(Phase next) throws ExchangeAbortedException {
        if (isWithdrawn) {
            throw new ExchangeAbortedException();
        }
        phase = next;
        check();
    }

    /** Ends the exchange if sending has not started (T4.7). */
    synchronized boolean withdraw() {
        if (phase.isNotSent()) {
            isWithdrawn = true;
            early(new TransportException(Kind.CANCELLED, true, "withdrawn", null));
        } else if (flaws.has(Flaw.MARKS_A_REQUEST_UNSENT_IF_TOO_LATE_TO_WITHDRAW)) {
            phase = Phase.QUEUED;
        }
        return isWithdrawn;
    }

    /** Registers the channel to close if the exchange is aborted. */
    synchronized void use(SocketChannel channel) throws ExchangeAbortedException {
        inUse = channel;
        check();
    }

    synchronized boolean isEarly() {
        return early != null;
    }

    synchronized void check() throws ExchangeAbortedException {
        if (early != null) {
            throw new ExchangeAbortedException();
        }
    }

    /** Aborts the exchange unless it has already finished. Never blocks. */
    synchronized void early(TransportException how) {
        if (over || early != null) {
            if (over && flaws.has(Flaw.CANCELS_AFTER_THE_END) && inUse != null) {
                Connector.closeQuietly(inUse);
            }
            return;
        }
        early = how;
        notifyAll();
        if (inUse != null) {
            abandon(inUse);
        }
    }

    private void abandon(SocketChannel channel) {
        if (phase == Phase.SHAKING_HANDS && isCancelled() && flaws.has(Flaw.LEAVES_THE_HANDSHAKE_OPEN_AFTER_CANCEL)) {
            Connector.stopReading(channel);
        } else if (!isSparing() && !isLosing() && !isKeptAfterThrow() && !isFinishingTheBody()) {
            Connector.closeQuietly(channel);
        }
    }

    private boolean isFinishingTheBody() {
        return phase == Phase.SENDING && isCancelled() && flaws.has(Flaw.FINISHES_THE_BODY_AFTER_CANCEL);
    }

    private boolean isLosing() {
        return isListenerError() && flaws.has(Flaw.LOSES_A_CONNECTION_WHEN_A_LISTENER_THROWS);
    }

    /** Records that the listener is about to receive body data. */
    synchronized void enterBody() {
        inBody = true;
    }

    synchronized boolean isInBody() {
        return inBody;
    }

    /** Whether a deliberate flaw keeps the connection for reuse even though the listener threw in {@code onData}. */
    synchronized boolean isKeptAfterThrow() {
        return inBody && isListenerError() && flaws.has(Flaw.TAKES_THE_REST_AFTER_A_THROW_FOR_THE_NEXT_RESPONSE);
    }

    synchronized boolean isCancelled() {
        return early != null && early.kind() == Kind.CANCELLED;
    }

    synchronized boolean isTimedOut() {
        return early != null && early.kind() == Kind.CONNECT_TIMEOUT;
    }

    synchronized boolean isListenerError() {
        return early != null && early.kind() == Kind.LISTENER;
    }

    /** Sets whether cancelling only stops the read, instead of closing the connection. */
    synchronized void spare(boolean spares) {
        sparing = spares;
    }

    synchronized boolean isSparing() {
        return sparing && isCancelled() && phase == Phase.WAITING;
    }

    synchronized boolean isUnlimited() {
        return demand == Long.MAX_VALUE;
    }

    synchronized void awaitOver() {
        try {
            while (!over) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Aborts the exchange with a connect timeout if it is still connecting. */
    synchronized void connectDeadline() {
        if (phase.isDialling()) {
            early(new TransportException(Kind.CONNECT_TIMEOUT, true, "no connection within the connect timeout", null));
        }
    }

    /** Marks the exchange as successful. After this, it can no longer be aborted. */
    synchronized void finish() throws ExchangeAbortedException {
        check();
        over = true;
        if (!flaws.has(Flaw.CANCELS_AFTER_THE_END)) {
            inUse = null;
        }
    }

    /** Marks the exchange as failed. If it had already been aborted, returns the reason. */
    synchronized Optional<TransportException> fail() {
        over = true;
        notifyAll();
        inUse = null;
        return Optional.ofNullable(early);
    }
}
