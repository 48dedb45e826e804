package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.HttpUris;
import java.net.URI;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.message.BasicHttpRequest;
import org.apache.hc.core5.http.nio.AsyncRequestProducer;
import org.apache.hc.core5.http.nio.support.BasicRequestProducer;

/** Converts requests to HttpClient requests, which are sent unchanged (T6.2, T6.3). */
final class NativeRequest {
    private NativeRequest() {}

    /**
     * Creates the native request.
     *
     * @throws IllegalArgumentException if the URI is not absolute, with http or https and a host
     */
    static AsyncRequestProducer of(HttpRequest wanted, RequestBody body) {
        BasicHttpRequest request = new BasicHttpRequest(wanted.method(), hostOf(wanted.uri()), targetOf(wanted.uri()));
        wanted.headers().fields().forEach(field -> request.addHeader(field.name(), field.value()));
        // Without a producer, HttpClient sends POST and PUT with a length of zero.
        return new BasicRequestProducer(request, body.getContentLength() == 0 ? null : body);
    }

    static HttpHost hostOf(URI uri) {
        HttpUris.requireHttp(uri);
        String host = HttpUris.host(uri);
        return new HttpHost(
                uri.getScheme(),
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                HttpUris.port(uri));
    }

    static String targetOf(URI uri) {
        String path = uri.getRawPath();
        String query = uri.getRawQuery();
        return (path == null || path.isEmpty() ? "/" : path) + (query == null ? "" : "?" + query);
    }
}
