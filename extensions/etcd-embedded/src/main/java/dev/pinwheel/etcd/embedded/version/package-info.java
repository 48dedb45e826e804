/** The etcd versions that a cluster can emulate. */
@NullMarked
package dev.pinwheel.etcd.embedded.version;

import org.jspecify.annotations.NullMarked;
