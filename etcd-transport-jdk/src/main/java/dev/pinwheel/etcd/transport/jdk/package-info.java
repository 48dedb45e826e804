/**
 * The transport that needs no HTTP library: HTTP/2 over the JDK's own sockets, for the v3 API.
 *
 * <p>These limits bound its memory and its waits:
 *
 * <ul>
 *   <li>The window for a call's response is the body limit plus 1 MiB, and at most 1 GiB, so that large ranges and puts
 *       do not block each other in a proxy.
 *   <li>The window for a stream, such as a watch, is 1 MiB.
 *   <li>Each connection buffers at most 256 KiB of request bodies.
 *   <li>The headers of a response may have 256 KiB.
 *   <li>A server that stops reading loses its connection when a request is cancelled while 8 MiB of headers wait.
 *   <li>If a server allows no streams, a request waits until the connect timeout.
 * </ul>
 *
 * <p>{@code JdkTransport} finds a {@code Connection} for each request. A connection sends through its {@code Output}
 * and {@code SocketWriter}, and receives through its {@code SocketReader} and {@code FrameDispatcher}.
 */
@NullMarked
package dev.pinwheel.etcd.transport.jdk;

import org.jspecify.annotations.NullMarked;
