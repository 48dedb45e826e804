/** Measures the performance figures in docs/production/performance.md. */
@NullMarked
package dev.pinwheel.etcd.embedded.figures;

import org.jspecify.annotations.NullMarked;
