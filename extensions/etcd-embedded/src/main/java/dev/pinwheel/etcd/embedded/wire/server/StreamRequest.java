package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The head of a request that came by HTTP/2.
 *
 * @param authority the host and port that the client named; may be empty
 * @param headers with names in lower case
 */
public record StreamRequest(String method, String path, String authority, Headers headers) {
    private static final String METHOD = ":method";
    private static final String PATH = ":path";
    private static final String SCHEME = ":scheme";
    private static final String AUTHORITY = ":authority";

    /** Returns the request with these fields, or empty if they break the rules of HTTP/2. */
    static Optional<StreamRequest> of(List<Header> fields) {
        Map<String, String> pseudo = new HashMap<>();
        List<Header> headers = new ArrayList<>(fields.size());
        for (Header field : fields) {
            if (!field.name().startsWith(":")) {
                if (!isValid(field)) {
                    return Optional.empty();
                }
                headers.add(field);
            } else if (!headers.isEmpty() || pseudo.put(field.name(), field.value()) != null) {
                return Optional.empty();
            }
        }
        String authority = pseudo.getOrDefault(AUTHORITY, "");
        boolean isComplete = pseudo.containsKey(METHOD) && pseudo.containsKey(PATH) && pseudo.containsKey(SCHEME);
        return isComplete && pseudo.size() == (pseudo.containsKey(AUTHORITY) ? 4 : 3)
                ? Optional.of(new StreamRequest(
                        pseudo.getOrDefault(METHOD, ""),
                        pseudo.getOrDefault(PATH, ""),
                        authority,
                        new Headers(headers)))
                : Optional.empty();
    }

    /** Returns whether the client sends a gRPC call. */
    public boolean isGrpc() {
        return headers.first("content-type").orElse("").startsWith("application/grpc");
    }

    private static boolean isValid(Header field) {
        String name = field.name();
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) >= 'A' && name.charAt(i) <= 'Z') {
                return false;
            }
        }
        return Syntax.isToken(name) && Syntax.isHeaderValue(field.value());
    }
}
