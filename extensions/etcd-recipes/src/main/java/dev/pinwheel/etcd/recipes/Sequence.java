package dev.pinwheel.etcd.recipes;

/**
 * Unique numbers from 1 on. They have gaps, and grow only within one such object. Thread-safe.
 *
 * <p>A sequence hands out numbers a second time if someone deletes its key, or if the cluster is restored from a
 * backup. Before you use it again, set its key to a number above all numbers that were reserved.
 */
public interface Sequence {

    /**
     * Returns a number that no process has had before. Sends requests only when a block is used up.
     *
     * @throws dev.pinwheel.etcd.EtcdException if no block could be reserved. Calling again is safe, whatever its
     *     outcome
     */
    long next();
}
