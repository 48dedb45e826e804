/** The isolation test: random exchanges that share a connection with those of careless callers. */
@NullMarked
package dev.pinwheel.etcd.tck.neighbour;

import org.jspecify.annotations.NullMarked;
