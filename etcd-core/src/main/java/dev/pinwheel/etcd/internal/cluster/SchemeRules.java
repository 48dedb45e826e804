package dev.pinwheel.etcd.internal.cluster;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a client from using plaintext where its user expects TLS (F1.1, F1.4).
 *
 * @param usesTls whether the client has TLS settings
 * @param isHttpAllowed whether the application has called {@code allowHttpEndpoints()}
 * @param tlsVariables the environment variables without which the client would have no TLS settings
 */
public record SchemeRules(boolean usesTls, boolean isHttpAllowed, List<String> tlsVariables) {

    /**
     * Rejects the http endpoints of a client with TLS settings.
     *
     * @param variable the environment variable that the endpoints came from, if any
     */
    public void requireAllowed(List<URI> endpoints, Optional<String> variable) {
        List<URI> http =
                endpoints.stream().filter(endpoint -> !isHttps(endpoint)).toList();
        if (usesTls && !isHttpAllowed && !http.isEmpty()) {
            throw new IllegalArgumentException("the client has TLS settings, but would send passwords and data to "
                    + http + " in clear text. Use https://"
                    + variable.map(name -> " in " + name).orElse("")
                    + (tlsVariables.isEmpty() ? "" : ", unset " + String.join(" and ", tlsVariables))
                    + ", or call allowHttpEndpoints() if this is intended");
        }
    }

    static boolean isHttps(URI endpoint) {
        return endpoint.getScheme().equals("https");
    }
}
