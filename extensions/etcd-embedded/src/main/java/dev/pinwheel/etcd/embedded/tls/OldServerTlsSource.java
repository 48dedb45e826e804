package dev.pinwheel.etcd.embedded.tls;

import dev.pinwheel.etcd.embedded.server.ServerTls;

/**
 * Preserves binary compatibility with early releases, by making the compiler generate bridge methods that return the
 * deprecated {@code ServerTls} interface.
 */
@SuppressWarnings("deprecation")
interface OldServerTlsSource {
    ServerTls serverTls();

    ServerTls mutualTls();
}
