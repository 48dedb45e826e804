/**
 * The Jetty transport. You only need to use {@link dev.pinwheel.etcd.transport.jetty.JettyTransportFactory} directly to
 * customize Jetty's HttpClient.
 */
@NullMarked
package dev.pinwheel.etcd.transport.jetty;

import org.jspecify.annotations.NullMarked;
