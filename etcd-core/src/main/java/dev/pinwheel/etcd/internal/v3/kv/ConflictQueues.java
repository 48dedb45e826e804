package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Lets those transactions of a client that have met a conflict go on one after the other, in the order in which they
 * came. Thread-safe.
 */
public final class ConflictQueues {
    private static final int QUEUE_COUNT = 64; // Keys share a line if their hashes do.

    private final ClientRuntime runtime;
    private final List<Queue<Turn>> queues = Stream.<Queue<Turn>>generate(ConcurrentLinkedQueue::new)
            .limit(QUEUE_COUNT)
            .toList();

    public ConflictQueues(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** A place in a line. The first one may go on. */
    final class Turn {
        private final Thread thread = Thread.currentThread();
        private final Queue<Turn> queue;

        private Turn(Queue<Turn> queue) {
            this.queue = queue;
        }

        /** Leaves the line. */
        void end() {
            queue.remove(this);
            Turn first = queue.peek();
            if (first != null) {
                runtime.unpark(first.thread);
            }
        }
    }

    /** Waits for the turn of a key, with its namespace. Empty if the time is over or the thread is interrupted. */
    Optional<Turn> await(Bytes key, long nanos) {
        Queue<Turn> queue = queues.get(Math.floorMod(key.hashCode(), QUEUE_COUNT));
        Turn mine = new Turn(queue);
        long start = runtime.nanoTime();
        queue.add(mine);
        while (!mine.equals(queue.peek())) {
            long left = nanos - (runtime.nanoTime() - start);
            if (left <= 0 || Thread.currentThread().isInterrupted()) {
                mine.end();
                return Optional.empty();
            }
            runtime.park(left);
        }
        return Optional.of(mine);
    }

    ClientRuntime runtime() {
        return runtime;
    }
}
