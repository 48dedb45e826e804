/** Pinwheel's v2 client, as the load driver calls it. */
@NullMarked
package dev.pinwheel.etcd.benchmarks.client;

import org.jspecify.annotations.NullMarked;
