/** Cluster membership and the rules for changing it. */
@NullMarked
package dev.pinwheel.etcd.embedded.cluster.members;

import org.jspecify.annotations.NullMarked;
