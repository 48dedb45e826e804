package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The headers of an HTTP/2 request.
 *
 * @param authority the {@code :authority} pseudo-header; may be empty
 * @param headers the regular headers, with lowercase names
 */
public record StreamRequest(String method, String path, String authority, Headers headers) {
    private static final String METHOD = ":method";
    private static final String PATH = ":path";
    private static final String SCHEME = ":scheme";
    private static final String AUTHORITY = ":authority";

    /** Builds a request from decoded header fields. Returns empty if they are not valid in HTTP/2. */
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

    /** Returns whether this request is a gRPC call. */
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
