package dev.pinwheel.etcd.recipes;

/**
 * This process's membership in a group of workers that share shards. If the worker loses its lease, it interrupts its
 * jobs, and rejoins once they have ended. Other workers do not wait for those jobs, so their writes need fencing.
 * Thread-safe.
 *
 * <p>Close it before its client, so that the jobs keep their shards until they have ended. Closing the client also
 * interrupts the jobs, but only gives them as much time to stop as a lost lease does.
 */
public interface Worker extends AutoCloseable {

    /**
     * Interrupts the jobs, waits until they have ended, and lets the other workers take over. If called from one of the
     * jobs, it does not wait. A job that has called {@link System#exit} is treated as ended, so a shutdown hook can
     * close the worker. Closing twice does no harm.
     *
     * <p>Once the jobs have ended, it waits for etcd up to the client's deadline, or at most 3 s if the cluster is
     * unavailable. The other workers then take over when etcd is back, or when the lease has expired.
     */
    @Override
    void close();
}
