package dev.pinwheel.etcd.internal.cluster;

import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Warns once if a client uses plaintext where its user probably expects TLS. jetcd uses TLS for http endpoints if it
 * has TLS settings, and etcdctl uses it for the whole list in {@code https://a:2379,b:2379}. Thread-safe.
 */
final class ClearTextWarning {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");

    private final boolean usesTls;
    private final AtomicBoolean mayWarn;

    ClearTextWarning(ClusterSettings settings) {
        usesTls = settings.usesTls();
        mayWarn = new AtomicBoolean(!settings.isHttpAllowed());
    }

    /** Checks a list of endpoints, of which {@code httpByDefault} use http only because they had no scheme. */
    void check(List<URI> endpoints, List<URI> httpByDefault) {
        List<URI> http = endpoints.stream()
                .filter(endpoint -> endpoint.getScheme().equals("http"))
                .toList();
        boolean hasHttps = http.size() < endpoints.size();
        if (usesTls && !http.isEmpty()) {
            warn("tls(...) does not apply to " + http);
        } else if (hasHttps && !httpByDefault.isEmpty()) {
            warn("the endpoints without a scheme default to " + httpByDefault + " although others use https");
        }
    }

    private void warn(String reason) {
        if (mayWarn.getAndSet(false)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    reason + ", so passwords and data will be sent in clear text."
                            + " Use https:// to enable TLS, or call allowHttpEndpoints() if this is intended");
        }
    }
}
