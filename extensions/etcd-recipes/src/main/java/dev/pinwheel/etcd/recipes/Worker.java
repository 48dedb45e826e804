package dev.pinwheel.etcd.recipes;

/**
 * This process as one of several that share shards. After it has lost its lease, it interrupts its jobs, and joins
 * again when they have ended. Other workers do not wait for those jobs, so their writes need fencing. Thread-safe.
 *
 * <p>Close it before its client, so that the jobs keep their shards until they have ended. A closing client interrupts
 * them, too, but gives them only as much time to stop as after a loss.
 */
public interface Worker extends AutoCloseable {

    /**
     * Interrupts the jobs, waits until they have ended, and lets the other workers take over. If one of the jobs calls
     * it, it does not wait. A job that has called {@link System#exit} is treated as ended, so a shutdown hook can close
     * the worker. Closing twice does no harm.
     *
     * <p>After the end of the jobs, it waits for etcd at most for the deadline for calls, and at most 3 s if the
     * cluster serves nothing. The other workers then take over when etcd is back, or when the lease has expired.
     */
    @Override
    void close();
}
