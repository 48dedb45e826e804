/** A server that responds at once, so that the client is the bottleneck. */
@NullMarked
package dev.pinwheel.etcd.benchmarks.stub;

import org.jspecify.annotations.NullMarked;
