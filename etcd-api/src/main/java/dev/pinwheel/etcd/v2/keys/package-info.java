/** The key space: {@link dev.pinwheel.etcd.v2.keys.KeysApi} with its options and results. */
@NullMarked
package dev.pinwheel.etcd.v2.keys;

import org.jspecify.annotations.NullMarked;
