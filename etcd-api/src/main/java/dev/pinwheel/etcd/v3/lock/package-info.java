/**
 * Distributed locks and leader elections. Start with {@link dev.pinwheel.etcd.v3.lock.Locks} and
 * {@link dev.pinwheel.etcd.v3.lock.Elections}.
 */
@NullMarked
package dev.pinwheel.etcd.v3.lock;

import org.jspecify.annotations.NullMarked;
