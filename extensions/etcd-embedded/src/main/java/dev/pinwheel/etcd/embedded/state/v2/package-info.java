/** The etcd v2 store, without HTTP and threads. */
@NullMarked
package dev.pinwheel.etcd.embedded.state.v2;

import org.jspecify.annotations.NullMarked;
