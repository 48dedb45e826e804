package dev.pinwheel.etcd.embedded.request;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A request that a member received, decoded for tests.
 *
 * <p>It omits credentials: the {@code Authorization} header, any {@code password} parameter, and all HTTP bodies except
 * {@code /v2/keys} forms.
 *
 * <p>Each message from a v3 client is also a request, with the {@code POST} method and a path such as
 * {@code /etcdserverpb.KV/Put}. Its parameters are {@code key}, {@code rangeEnd}, {@code value}, {@code lease} and
 * {@code ttl}, where present. For a transaction, {@code key} is a comma-separated list of the keys that it can change,
 * in which a range deletion appears only as its start key.
 *
 * @param member the name of the member, such as {@code m1}
 * @param path decoded, such as {@code /v2/keys/foo}; unchanged if it is malformed
 * @param parameters the form and query parameters, sorted by name. If a name occurs twice, the map has the value that
 *     etcd uses
 */
public record ReceivedRequest(String member, String method, String path, Map<String, String> parameters) {

    private static final Pattern GRPC_PATH = Pattern.compile("/\\w+(\\.\\w+)+/\\w+");

    /** Copies the parameters. */
    public ReceivedRequest {
        parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
    }

    /** Returns whether this is a gRPC message rather than a plain HTTP request. */
    public boolean isGrpc() {
        return GRPC_PATH.matcher(path).matches();
    }

    /** Returns the request in one line: {@code m1 PUT /v2/keys/foo {value=bar}}. */
    @Override
    public String toString() {
        return member + " " + method + " " + path + (parameters.isEmpty() ? "" : " " + parameters);
    }
}
