/**
 * A transport for the v3 API that implements HTTP/2 on JDK sockets, without an HTTP library.
 *
 * <p>It applies these limits:
 *
 * <ul>
 *   <li>The flow-control window for a streaming response, such as a watch, is {@code flowControlWindow}, which is 1 MiB
 *       by default.
 *   <li>The window for a call's response is larger by the body limit, up to 1 GiB, so that large ranges and puts do not
 *       block each other in a proxy.
 *   <li>Each connection buffers at most 256 KiB of request bodies.
 *   <li>Response headers are limited to 256 KiB.
 *   <li>If a server stops reading and more than 8 MiB of request headers are queued, the next cancellation closes the
 *       connection.
 *   <li>If a server does not allow any streams on a new connection, requests wait until the connect timeout.
 * </ul>
 *
 * <p>Closing the client waits up to 200 ms for this transport's connection threads to exit, so that Tomcat doesn't
 * report a leak.
 *
 * <p>Internally, {@code JdkTransport} finds a {@code Connection} for each request. A connection sends through its
 * {@code Output} and {@code SocketWriter}, and receives through its {@code SocketReader} and {@code FrameDispatcher}.
 */
@NullMarked
package dev.pinwheel.etcd.transport.jdk;

import org.jspecify.annotations.NullMarked;
