/**
 * Registrations and sessions: keys that the client keeps in etcd.
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.session.KeyState} decides when a registration writes its key, and
 * {@link dev.pinwheel.etcd.internal.v3.session.KeptKey} does it. In a
 * {@link dev.pinwheel.etcd.internal.v3.session.KeptSession}, many of them share one lease.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.session;

import org.jspecify.annotations.NullMarked;
