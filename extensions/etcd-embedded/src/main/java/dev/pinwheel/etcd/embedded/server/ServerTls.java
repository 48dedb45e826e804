package dev.pinwheel.etcd.embedded.server;

import dev.pinwheel.etcd.embedded.tls.ServerTls.ClientAuth;
import javax.net.ssl.SSLContext;

/**
 * The TLS configuration of a server.
 *
 * @deprecated Import {@link dev.pinwheel.etcd.embedded.tls.ServerTls}, which implements this interface.
 */
@Deprecated
public interface ServerTls {
    /** Returns the context with the server's key and the trusted certificates. */
    SSLContext context();

    /** Returns whether clients need a certificate. */
    ClientAuth clientAuth();
}
