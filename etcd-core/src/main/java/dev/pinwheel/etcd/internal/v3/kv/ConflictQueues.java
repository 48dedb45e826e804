package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Queues a client's conflicting transactions, so that they retry one at a time in FIFO order. Thread-safe. */
public final class ConflictQueues {
    private static final int QUEUE_COUNT = 64; // Keys are assigned to queues by hash.

    private final ClientRuntime runtime;
    private final List<Queue<Turn>> queues = Stream.<Queue<Turn>>generate(ConcurrentLinkedQueue::new)
            .limit(QUEUE_COUNT)
            .toList();

    public ConflictQueues(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** A transaction's place in a queue. Only the head of the queue may proceed. */
    final class Turn {
        private final Thread thread = Thread.currentThread();
        private final Queue<Turn> queue;

        private Turn(Queue<Turn> queue) {
            this.queue = queue;
        }

        /** Leaves the queue, and wakes the thread at its head. */
        void end() {
            queue.remove(this);
            Turn first = queue.peek();
            if (first != null) {
                runtime.unpark(first.thread);
            }
        }
    }

    /**
     * Waits to reach the head of the queue for {@code key}, which includes the namespace. Returns empty on a timeout or
     * an interrupt.
     */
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
