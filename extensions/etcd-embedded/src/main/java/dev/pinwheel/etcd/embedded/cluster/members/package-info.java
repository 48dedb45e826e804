/** The list of members and its changes. */
@NullMarked
package dev.pinwheel.etcd.embedded.cluster.members;

import org.jspecify.annotations.NullMarked;
