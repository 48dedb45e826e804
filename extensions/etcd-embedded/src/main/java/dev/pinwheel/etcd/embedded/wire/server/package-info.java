/**
 * The HTTP/1.1 and HTTP/2 server used by the members, and by tests that need byte-level control over responses. It
 * behaves like Go's server with etcd's limits, and handles thousands of connections on one thread.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.wire.server;

import org.jspecify.annotations.NullMarked;
