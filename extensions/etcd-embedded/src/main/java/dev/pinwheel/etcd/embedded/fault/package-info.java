/**
 * The faults between a client and a member of an embedded cluster. Start with
 * {@link dev.pinwheel.etcd.embedded.Faults}.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.fault;

import org.jspecify.annotations.NullMarked;
