/** The values that the v2 store and the v3 store share. */
@NullMarked
package dev.pinwheel.etcd.embedded.state;

import org.jspecify.annotations.NullMarked;
