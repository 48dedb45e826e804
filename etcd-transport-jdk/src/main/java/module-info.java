import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;

/** A Pinwheel transport for the v3 API that implements HTTP/2 on JDK sockets. */
module dev.pinwheel.etcd.transport.jdk {
    requires transitive dev.pinwheel.etcd.api;
    requires dev.pinwheel.etcd.support;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.transport.jdk;

    provides TransportFactory with
            JdkTransportFactory;
}
