package dev.pinwheel.etcd.recipes;

/** Unique numbers from 1 on. They have gaps, and grow only within one such object. Thread-safe. */
public interface Sequence {

    /**
     * Returns a number that no process has had before. Sends requests only when a block is used up.
     *
     * @throws dev.pinwheel.etcd.EtcdException if no block could be reserved. Calling again is safe, whatever its
     *     outcome
     */
    long next();
}
