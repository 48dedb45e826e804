/** JMH microbenchmarks for the individual steps of a call. */
@NullMarked
package dev.pinwheel.etcd.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
