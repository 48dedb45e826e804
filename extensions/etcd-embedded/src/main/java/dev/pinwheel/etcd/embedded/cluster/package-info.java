/**
 * Replicates the cluster's state in memory, without any networking. {@code Replication} keeps one log for all members,
 * and {@code Leadership} decides who may append to it. A member accesses its v2 store through {@code Replica} and its
 * v3 store through {@code V3Replica}.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.cluster;

import org.jspecify.annotations.NullMarked;
