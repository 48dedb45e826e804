/**
 * Replicates the state of a cluster, without HTTP. {@code Replication} keeps one log for all members, and
 * {@code Leadership} decides who may add to it. {@code Replica} and {@code V3Replica} are a member's access to its v2
 * and v3 store.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.cluster;

import org.jspecify.annotations.NullMarked;
