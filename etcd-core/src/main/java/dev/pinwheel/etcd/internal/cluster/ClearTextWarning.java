package dev.pinwheel.etcd.internal.cluster;

import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Warns once if a client with TLS settings is given http endpoints. We use plaintext for them, which may surprise users
 * of jetcd, where they would use TLS. Thread-safe.
 */
final class ClearTextWarning {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");

    private final AtomicBoolean mayWarn;

    ClearTextWarning(ClusterSettings settings) {
        mayWarn = new AtomicBoolean(settings.usesTls() && !settings.isHttpAllowed());
    }

    void check(List<URI> endpoints) {
        List<URI> http = endpoints.stream()
                .filter(endpoint -> endpoint.getScheme().equals("http"))
                .toList();
        if (!http.isEmpty() && mayWarn.getAndSet(false)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "tls(...) does not apply to " + http + ", so passwords and data will be sent in clear text."
                            + " Use https:// to enable TLS, or call allowHttpEndpoints() if this is intended");
        }
    }
}
