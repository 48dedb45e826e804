/**
 * The transport that needs no HTTP library: HTTP/2 over the JDK's own sockets, for the v3 API.
 *
 * <p>{@code JdkTransport} finds a {@code Connection} for each request. A connection sends through its {@code Output}
 * and {@code SocketWriter}, and receives through its {@code SocketReader} and {@code FrameDispatcher}.
 */
@NullMarked
package dev.pinwheel.etcd.transport.jdk;

import org.jspecify.annotations.NullMarked;
