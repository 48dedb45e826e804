package dev.pinwheel.etcd.internal.v3.join;

/** Why the caller of a joined call or of an exactly-once write stops waiting. */
public sealed interface StopReason {
    StopReason DEADLINE_PASSED = new DeadlinePassed();
    StopReason FUTURE_CANCELLED = new Cancelled("its future was cancelled");
    StopReason CLIENT_CLOSED = new Cancelled("the client was closed");

    /** The call has run out of time. */
    record DeadlinePassed() implements StopReason {}

    /**
     * The caller has cancelled the call or was interrupted, or the client was closed.
     *
     * @param text the words that follow "was cancelled because " in the exception's message
     */
    record Cancelled(String text) implements StopReason {}
}
