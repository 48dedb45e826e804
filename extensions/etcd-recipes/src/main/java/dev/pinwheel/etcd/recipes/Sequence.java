package dev.pinwheel.etcd.recipes;

/**
 * Generates unique numbers, starting at 1. The numbers can have gaps, and are only increasing within one
 * {@code Sequence} instance. Thread-safe.
 *
 * <p>An instance never returns a number twice. If its key is deleted or restored from a backup, it throws until the key
 * is above its last number again. It cannot know the numbers of other instances, so set the key to a number above all
 * that any process has reserved.
 */
public interface Sequence {

    /**
     * Returns a number that no process has received before. Sends requests only when a block is used up.
     *
     * @throws dev.pinwheel.etcd.RefusedException if the key has gone back to a number that this instance has passed
     * @throws dev.pinwheel.etcd.EtcdException if no block could be reserved. Retrying is safe, even if the write may
     *     have been applied
     */
    long next();
}
