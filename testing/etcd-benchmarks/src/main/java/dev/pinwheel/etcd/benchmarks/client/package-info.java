/** The clients to benchmark: Pinwheel, and baseline clients that use the HTTP libraries directly. */
@NullMarked
package dev.pinwheel.etcd.benchmarks.client;

import org.jspecify.annotations.NullMarked;
