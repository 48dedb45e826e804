/**
 * The server of the members, for HTTP/1.1 and HTTP/2, and of tests that decide about every byte. Behaves like Go's
 * server with the limits of etcd, and holds thousands of connections with one thread.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.wire.server;

import org.jspecify.annotations.NullMarked;
