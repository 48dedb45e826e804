package dev.pinwheel.etcd.internal.explain;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.util.regex.Pattern;

/** Recognises servers that are not etcd by their responses (C8). */
public final class OtherServers {
    private static final Pattern EXPECTS_TLS = Pattern.compile("(?i).*HTTP request (to an|was sent to) HTTPS .*");

    private OtherServers() {}

    /** Names the other server that sent a response, if it can be recognised; otherwise returns an empty string. */
    public static String hint(URI endpoint, Headers headers, String bodyStart) {
        if (EXPECTS_TLS.matcher(bodyStart).matches()) {
            return ". The server expects TLS on this port. Use " + ConnectionFailures.origin("https", endpoint);
        }
        // etcd sends neither of these headers.
        return headers.first("Server")
                .or(() -> headers.first("Via"))
                .map(name -> ". The response came from \"" + ServerText.printable(name)
                        + "\", not from etcd. Check the endpoint and any proxy in front of etcd")
                .orElse("");
    }
}
