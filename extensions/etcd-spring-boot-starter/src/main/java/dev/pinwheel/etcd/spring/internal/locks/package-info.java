/** Locks for Spring Integration and ShedLock. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.locks;

import org.jspecify.annotations.NullMarked;
