/** The clients that the driver measures: Pinwheel, and the bare HTTP stacks below it. */
@NullMarked
package dev.pinwheel.etcd.benchmarks.client;

import org.jspecify.annotations.NullMarked;
