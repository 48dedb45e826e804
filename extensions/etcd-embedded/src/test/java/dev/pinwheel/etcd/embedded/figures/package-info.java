/** Measures the performance figures in the benchmarks' measuring.md. */
@NullMarked
package dev.pinwheel.etcd.embedded.figures;

import org.jspecify.annotations.NullMarked;
