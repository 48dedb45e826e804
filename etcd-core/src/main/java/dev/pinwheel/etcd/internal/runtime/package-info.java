/** Time, threads, randomness and blocking. Other packages get them from here, so that tests can replace them. */
@NullMarked
package dev.pinwheel.etcd.internal.runtime;

import org.jspecify.annotations.NullMarked;
