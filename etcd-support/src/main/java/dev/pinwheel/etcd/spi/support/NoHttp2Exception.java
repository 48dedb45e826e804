package dev.pinwheel.etcd.spi.support;

import java.io.Serial;
import javax.net.ssl.SSLHandshakeException;

/**
 * Says that the server did not choose HTTP/2 through ALPN, although the request needs it. Use it as a cause of a
 * failure of kind TLS. The client then tells the user how to configure the load balancer.
 */
public final class NoHttp2Exception extends SSLHandshakeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public NoHttp2Exception() {
        super("the server does not offer HTTP/2");
    }
}
