/** Fuzz tests that connect the transport to a loopback server. The fuzzer's input determines what each side does. */
@NullMarked
package dev.pinwheel.etcd.transport.jdk.fuzz;

import org.jspecify.annotations.NullMarked;
