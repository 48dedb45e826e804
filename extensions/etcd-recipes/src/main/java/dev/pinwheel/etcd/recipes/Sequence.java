package dev.pinwheel.etcd.recipes;

/**
 * Generates unique numbers, starting at 1. The numbers can have gaps, and are only increasing within one
 * {@code Sequence} instance. Thread-safe.
 *
 * <p>A sequence hands out duplicates if someone deletes its key, or if the cluster is restored from a backup. Before
 * you use it again, set its key to a number above all numbers that were reserved.
 */
public interface Sequence {

    /**
     * Returns a number that no process has received before. Sends requests only when a block is used up.
     *
     * @throws dev.pinwheel.etcd.EtcdException if no block could be reserved. Retrying is safe, even if the write may
     *     have been applied
     */
    long next();
}
