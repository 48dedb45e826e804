/** Whole connections of the transport to a server on the loopback interface, whose steps a byte array decides. */
@NullMarked
package dev.pinwheel.etcd.transport.jdk.fuzz;

import org.jspecify.annotations.NullMarked;
