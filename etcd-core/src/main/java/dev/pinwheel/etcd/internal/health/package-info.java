/** Finds out which endpoints work, which cluster they belong to, and whether the cluster is available. */
@NullMarked
package dev.pinwheel.etcd.internal.health;

import org.jspecify.annotations.NullMarked;
