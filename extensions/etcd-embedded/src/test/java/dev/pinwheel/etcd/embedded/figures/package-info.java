/** Measures the embedded cluster's performance. */
@NullMarked
package dev.pinwheel.etcd.embedded.figures;

import org.jspecify.annotations.NullMarked;
