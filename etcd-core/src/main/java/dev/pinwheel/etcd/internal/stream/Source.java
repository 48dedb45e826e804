package dev.pinwheel.etcd.internal.stream;

import java.util.function.Supplier;

/** Produces events on demand, never more than were requested. Thread-safe. */
public interface Source {

    /** Receives the events. It is never called concurrently or after the source has ended, and must not block. */
    interface Listener<E> {

        /** Called with the next event, at most once for each event requested. */
        void event(E event);

        /** Called after a finite source has delivered its last event. A watch never completes. */
        default void completed() {}

        /**
         * Called when the source fails. {@code reason} is a supplier, so that the exception can be created on the
         * thread that throws it. If this method runs out of memory, it is called again.
         */
        void ended(Supplier<RuntimeException> reason);
    }

    /** Starts producing events. Does not block. */
    void start();

    /** Asks for more events. */
    void request(int events);

    /** Stops the source without notifying the listener. */
    void cancel();
}
