/** Measures the performance figures in docs/start/embedded.md. */
@NullMarked
package dev.pinwheel.etcd.embedded.figures;

import org.jspecify.annotations.NullMarked;
