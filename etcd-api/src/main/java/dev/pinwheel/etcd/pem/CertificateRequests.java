package dev.pinwheel.etcd.pem;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which servers have asked for a client certificate, and what the client has shown. HTTP stacks often lose
 * the reason when a server refuses it. Thread-safe.
 */
public final class CertificateRequests {
    /** Bounds the memory if redirects lead to ever more servers. */
    private static final int MAX_SERVERS = 1000;

    private final Map<String, Optional<ShownCertificate>> shown = new ConcurrentHashMap<>();
    private final Set<String> responded = ConcurrentHashMap.newKeySet();

    CertificateRequests() {}

    void add(@Nullable String host, int port, Optional<ShownCertificate> certificate) {
        if (host != null && shown.size() < MAX_SERVERS) {
            shown.put(key(host, port), certificate);
        }
    }

    /**
     * Returns what a server was shown: a certificate, or none because the client has none.
     *
     * @return empty if the server has not asked
     */
    public Optional<Optional<ShownCertificate>> shownTo(String host, int port) {
        return Optional.ofNullable(shown.get(key(host, port)));
    }

    /** Remembers that a server has responded, and so has accepted the settings. */
    public void markResponded(String host, int port) {
        if (responded.size() < MAX_SERVERS) {
            responded.add(key(host, port));
        }
    }

    /** Returns whether a server has responded to one of the clients that share the settings. */
    public boolean hasResponded(String host, int port) {
        return responded.contains(key(host, port));
    }

    /** Some HTTP stacks leave out the brackets of IPv6 addresses. */
    private static String key(String host, int port) {
        return host.replace("[", "").replace("]", "").toLowerCase(Locale.ROOT) + " " + port;
    }
}
