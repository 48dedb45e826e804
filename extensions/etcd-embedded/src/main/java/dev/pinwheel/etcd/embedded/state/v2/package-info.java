/** The etcd v2 store. It has no HTTP or threading code. */
@NullMarked
package dev.pinwheel.etcd.embedded.state.v2;

import org.jspecify.annotations.NullMarked;
