package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.v2.auth.Caller;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/** Identifies the caller from the Authorization header or the client certificate. */
final class Credentials {
    private static final String SCHEME = "basic ";

    private Credentials() {}

    static Caller of(Request request) {
        Optional<String> header = request.authorization().filter(text -> !text.isEmpty());
        return header.map(Credentials::basic)
                .or(() -> request.certificateName().map(Caller.Certified::new))
                .orElseGet(Caller.Guest::new);
    }

    private static Caller basic(String header) {
        if (!header.toLowerCase(Locale.ROOT).startsWith(SCHEME)) {
            return new Caller.Invalid();
        }
        try {
            byte[] bytes = Base64.getDecoder().decode(header.substring(SCHEME.length()));
            String pair = new String(bytes, StandardCharsets.UTF_8);
            int colon = pair.indexOf(':');
            return colon < 0
                    ? new Caller.Invalid()
                    : new Caller.Named(pair.substring(0, colon), pair.substring(colon + 1));
        } catch (IllegalArgumentException notBase64) {
            return new Caller.Invalid();
        }
    }
}
