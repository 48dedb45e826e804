import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;

/**
 * A Pinwheel transport that uses Jetty's asynchronous HTTP client. The v3 API always uses HTTP/2. The v2 API uses
 * HTTP/1.1 unless you enable HTTP/2 and the server supports it.
 */
module dev.pinwheel.etcd.transport.jetty {
    requires transitive dev.pinwheel.etcd.api;
    requires transitive org.eclipse.jetty.client;
    requires dev.pinwheel.etcd.support;
    requires java.logging;
    // Jetty loads this module as a service, so jlink would omit it unless it is required here.
    requires org.eclipse.jetty.alpn.java.client;
    requires org.eclipse.jetty.http2.client.transport;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.transport.jetty;

    provides TransportFactory with
            JettyTransportFactory;
}
