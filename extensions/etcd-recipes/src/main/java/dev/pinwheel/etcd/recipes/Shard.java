package dev.pinwheel.etcd.recipes;

import dev.pinwheel.etcd.v3.lock.Lock;

/** A shard that this worker owns. Its fencing token increases with each owner of the same shard. */
public interface Shard extends Lock {

    /** Returns the shard's number, from 0 to {@code count - 1}. */
    int number();

    /**
     * Releases the shard, and interrupts its job if called from another thread. Jobs do not have to call this. After
     * the job has ended, the shard gets a new owner, which may be this worker again.
     */
    @Override
    void close();

    /** Processes one shard. */
    @FunctionalInterface
    interface Job {

        /**
         * Runs until the thread is interrupted, which means that the shard is being handed over or has been lost.
         *
         * <p>During a handover, the shard stays held until this method returns, so the job can clear the interrupt flag
         * and save its state. A job that returns or throws on its own is restarted after one second, and any exception
         * is reported to {@link dev.pinwheel.etcd.ClientListener#callbackFailed}.
         *
         * <p>A job that ignores the interrupt blocks its shard's handover. If the worker is closing, it blocks the
         * handover of all the worker's shards.
         *
         * <p>A restarted job receives the same {@code Shard}, so {@link Shard#onLost} actions accumulate across
         * restarts. A job that restarts often should clean up in a {@code finally} block instead. If the shard is lost,
         * the actions run even if the job returns first.
         */
        void run(Shard shard) throws InterruptedException;
    }
}
