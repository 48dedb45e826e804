/** Metrics and traces with Micrometer. Start with {@link dev.pinwheel.etcd.micrometer.EtcdMetrics}. */
@NullMarked
package dev.pinwheel.etcd.micrometer;

import org.jspecify.annotations.NullMarked;
