/** A stub server that responds immediately, so that the client is the bottleneck in a benchmark. */
@NullMarked
package dev.pinwheel.etcd.benchmarks.stub;

import org.jspecify.annotations.NullMarked;
