/** The clock, the threads, the random numbers and the waiting of a client. No other package has its own. */
@NullMarked
package dev.pinwheel.etcd.internal.runtime;

import org.jspecify.annotations.NullMarked;
