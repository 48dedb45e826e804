/** The load driver behind {@code bin/bench}. */
@NullMarked
package dev.pinwheel.etcd.benchmarks;

import org.jspecify.annotations.NullMarked;
