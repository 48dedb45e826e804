import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;

/**
 * A Pinwheel transport that uses OkHttp. The v3 API always uses HTTP/2. The v2 API uses HTTP/1.1 unless you enable
 * HTTP/2 and the server supports it.
 *
 * <p>OkHttp's module also requires Okio and the Kotlin standard library.
 */
module dev.pinwheel.etcd.transport.okhttp {
    requires transitive dev.pinwheel.etcd.api;
    requires transitive okhttp3;
    requires dev.pinwheel.etcd.support;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.transport.okhttp;

    provides TransportFactory with
            OkHttpTransportFactory;
}
