/** Writes snapshots in the format of etcd's database, so that {@code etcdutl} can restore them. */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3.snapshot;

import org.jspecify.annotations.NullMarked;
