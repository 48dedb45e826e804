package dev.pinwheel.etcd.transport.okhttp;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many exchanges use one endpoint at the same time, because OkHttp cannot limit connections. Exchanges
 * beyond the limit wait in order. Safe for use by many threads.
 */
final class ConnectionPermits {
    private final SequencedSet<Permit> waiting = new LinkedHashSet<>();
    private int free;

    ConnectionPermits(int free) {
        this.free = free;
    }

    /** The permission to run one exchange. */
    final class Permit {
        private final Runnable begin;
        private boolean held;
        private boolean released;

        private Permit(Runnable begin) {
            this.begin = begin;
        }

        /** Runs {@code begin} now if the limit allows it, and otherwise on the thread that releases another permit. */
        void acquire() {
            if (acquired(this)) {
                begin.run();
            }
        }

        /** Leaves the queue, or passes a held permit to the next exchange. Idempotent. */
        void release() {
            Permit next = released(this);
            if (next != null) {
                next.begin.run();
            }
        }
    }

    /** Returns a permit that has yet to be acquired; {@code begin} runs once it has been. */
    Permit permit(Runnable begin) {
        return new Permit(begin);
    }

    private synchronized boolean acquired(Permit permit) {
        if (permit.released) {
            return false;
        }
        if (free == 0) {
            waiting.add(permit);
            return false;
        }
        free--;
        permit.held = true;
        return true;
    }

    private synchronized @Nullable Permit released(Permit permit) {
        boolean wasHeld = permit.held && !permit.released;
        permit.released = true;
        waiting.remove(permit);
        if (!wasHeld) {
            return null;
        }
        if (waiting.isEmpty()) {
            free++;
            return null;
        }
        Permit next = waiting.removeFirst();
        next.held = true;
        return next;
    }
}
