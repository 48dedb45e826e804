import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;

/** Sends Pinwheel's requests with Apache HttpClient 5. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // HttpClient has no module descriptors yet.
module dev.pinwheel.etcd.transport.apache {
    requires transitive dev.pinwheel.etcd.api;
    requires transitive org.apache.httpcomponents.client5.httpclient5;
    requires dev.pinwheel.etcd.support;
    requires org.apache.httpcomponents.core5.httpcore5;
    requires org.apache.httpcomponents.core5.httpcore5.h2;
    // HttpClient needs these, but has no descriptor that says so.
    requires jdk.net;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.transport.apache;

    provides TransportFactory with
            ApacheTransportFactory;
}
