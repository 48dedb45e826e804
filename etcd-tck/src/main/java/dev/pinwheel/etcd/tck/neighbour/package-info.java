/** The isolation test: one caller's exchanges share a connection with callers that abandon theirs. */
@NullMarked
package dev.pinwheel.etcd.tck.neighbour;

import org.jspecify.annotations.NullMarked;
