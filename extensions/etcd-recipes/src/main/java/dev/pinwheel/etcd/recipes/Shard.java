package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.v3.lock.Lock;

/** A shard that this worker owns. Its fencing token grows with every owner of the same number. */
public interface Shard extends Lock {

    /** Returns a number from 0 to one less than the count. */
    int number();

    /**
     * Gives the shard up, and interrupts its job if another thread calls this. Jobs need not call it. After the job has
     * ended, the shard gets a new owner, which may be this worker again.
     */
    @Override
    void close();

    /** The work on one shard. */
    @FunctionalInterface
    interface Job {

        /**
         * Works until the thread is interrupted, which means that the shard has to move or is lost.
         *
         * <p>A shard that has to move stays held until this returns. So the job can still save its state, after it has
         * cleared the interrupt. A job that ends by itself starts again after a second; what it throws goes to
         * {@link dev.pinwheel.etcd.ClientListener#callbackFailed}.
         *
         * <p>A job that ignores the interrupt keeps its shard from moving. If its worker is closing, that job holds up
         * all shards of the worker.
         *
         * <p>Each start gets the same shard, which keeps the {@link Shard#onLost} actions of earlier starts. So a job
         * that often ends by itself should clean up in a {@code finally} block instead. After a loss, the actions run
         * even if the job has returned before they begin.
         */
        void run(Shard shard) throws InterruptedException;
    }
}
