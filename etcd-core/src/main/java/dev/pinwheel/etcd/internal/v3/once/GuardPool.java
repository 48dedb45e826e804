package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The guards of a client. Each is used by one write at a time, and the last used one is taken first. Thread-safe.
 *
 * <p>As many writes can be under way as the client has calls in flight, but no more than by default. Others wait here,
 * where an overload can hold them back before they have cost a request.
 */
final class GuardPool {
    private static final int MAX_WRITES = 256;

    private final int maxWrites;

    /** A write whose time is up releases its guard at once. With thousands of them, direct calls overflow the stack. */
    private final Mailbox handovers = new Mailbox(Futures::log);

    // The monitor guards the fields below. Writes get their guards outside of it. But pollAlive calls
    // KeptLease.isAlive under it, which reports the loss of the lease on this thread if it is the first to find it.
    private final Deque<GuardKey> free = new ArrayDeque<>();
    private final Set<Consumer<Optional<GuardKey>>> waiting = new LinkedHashSet<>();
    private int used;

    GuardPool(int maxCalls) {
        this.maxWrites = Math.min(MAX_WRITES, maxCalls);
    }

    /** Passes a guard to a write as soon as there is one. If it gets none, the write has to make one. */
    void take(Consumer<Optional<GuardKey>> write) {
        Optional<GuardKey> guard;
        synchronized (this) {
            if (used == maxWrites) {
                waiting.add(write);
                return;
            }
            used++;
            guard = pollAlive();
        }
        write.accept(guard);
    }

    /** Forgets a write that has ended while it waited. It may still get a guard, which it has to release. */
    synchronized void leave(Consumer<Optional<GuardKey>> write) {
        waiting.remove(write);
    }

    /** Ends a write, and returns its guard unless that was lost. */
    void release(Optional<GuardKey> guard) {
        Consumer<Optional<GuardKey>> next;
        Optional<GuardKey> its;
        synchronized (this) {
            guard.ifPresent(free::push);
            if (waiting.isEmpty()) {
                used--;
                return;
            }
            next = waiting.iterator().next();
            waiting.remove(next);
            its = pollAlive();
        }
        handovers.execute(() -> next.accept(its));
    }

    /** Guards disappear with their lease. */
    private Optional<GuardKey> pollAlive() {
        GuardKey guard = free.poll();
        while (guard != null && !guard.lease().isAlive()) {
            guard = free.poll();
        }
        return Optional.ofNullable(guard);
    }
}
