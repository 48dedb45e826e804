/** Maps v2 keys to request paths, and parses the nodes in responses. Does no I/O. */
@NullMarked
package dev.pinwheel.etcd.internal.v2.nodes;

import org.jspecify.annotations.NullMarked;
