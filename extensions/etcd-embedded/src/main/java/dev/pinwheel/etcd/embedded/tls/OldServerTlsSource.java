package dev.pinwheel.etcd.embedded.tls;

import dev.pinwheel.etcd.embedded.server.ServerTls;

/** Makes the compiler add bridge methods with the result type that class files of the first versions expect. */
@SuppressWarnings("deprecation")
interface OldServerTlsSource {
    ServerTls serverTls();

    ServerTls mutualTls();
}
