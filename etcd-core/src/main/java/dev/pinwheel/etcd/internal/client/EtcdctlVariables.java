package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.pem.PemContexts;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Configures a client with the environment variables of {@code etcdctl}. As there, an empty variable counts as not set.
 *
 * @param environment all variables of the process
 */
record EtcdctlVariables(Map<String, String> environment) {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");

    private static final String ENDPOINTS = "ETCDCTL_ENDPOINTS";
    private static final String USER = "ETCDCTL_USER";
    private static final String PASSWORD = "ETCDCTL_PASSWORD";
    private static final String AUTHORITIES = "ETCDCTL_CACERT";
    private static final String CERTIFICATE = "ETCDCTL_CERT";
    private static final String KEY = "ETCDCTL_KEY";
    private static final List<String> ALL = List.of(ENDPOINTS, USER, PASSWORD, AUTHORITIES, CERTIFICATE, KEY);

    /**
     * Sets the options for which there is a variable.
     *
     * @throws IllegalArgumentException if a variable is not usable; the message has its name
     */
    void configure(ClientBuilder<?, ?> builder) {
        if (has(ENDPOINTS)) {
            use(ENDPOINTS, () -> builder.endpoints(value(ENDPOINTS)));
        }
        if (has(USER)) {
            use(USER, () -> builder.credentials(credentials()));
        }
        if (has(AUTHORITIES) || has(CERTIFICATE) || has(KEY)) {
            builder.tls(tls());
        }
        List<String> used = ALL.stream().filter(this::has).toList();
        LOG.log(
                System.Logger.Level.INFO,
                used.isEmpty()
                        ? "fromEnvironment() has found none of " + String.join(", ", ALL)
                        : "fromEnvironment() uses " + String.join(", ", used));
    }

    private Credentials credentials() {
        String user = value(USER);
        if (has(PASSWORD)) {
            return new Credentials(user, value(PASSWORD));
        }
        int colon = user.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("there is no password; set " + PASSWORD + ", too");
        }
        return new Credentials(user.substring(0, colon), user.substring(colon + 1));
    }

    private Tls tls() {
        Tls tls = has(AUTHORITIES)
                ? use(AUTHORITIES, () -> Tls.trusting(Path.of(value(AUTHORITIES))))
                : trustingPlatform();
        if (has(CERTIFICATE) != has(KEY)) {
            throw new IllegalArgumentException(
                    "only one of " + CERTIFICATE + " and " + KEY + " is set; a client certificate needs both");
        }
        return has(KEY)
                ? use(
                        CERTIFICATE + " and " + KEY,
                        () -> tls.withClientCertificate(Path.of(value(CERTIFICATE)), Path.of(value(KEY))))
                : tls;
    }

    private static Tls trustingPlatform() {
        try {
            return Tls.of(SSLContext.getDefault(), PemContexts.trustingPlatform());
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException("the platform's certificate authorities cannot be read", broken);
        }
    }

    private boolean has(String variable) {
        return !value(variable).isEmpty();
    }

    /** Returns the value without line ends at its end, which files with variables and secrets often have. */
    private String value(String variable) {
        return environment.getOrDefault(variable, "").replaceFirst("[\\r\\n]+$", "");
    }

    private static <T> T use(String variable, Supplier<T> option) {
        try {
            return option.get();
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException(variable + ": " + unusable.getMessage(), unusable);
        }
    }
}
