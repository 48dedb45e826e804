package dev.pinwheel.etcd.embedded.request;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A request that a member received, decoded for tests.
 *
 * <p>It contains no credentials: neither the {@code Authorization} header, nor a parameter named {@code password}, nor
 * any body except the forms of {@code /v2/keys}.
 *
 * <p>Each message of a v3 client is a request, too, with the method {@code POST} and a path such as
 * {@code /etcdserverpb.KV/Put}. Its parameters are {@code key}, {@code rangeEnd}, {@code value}, {@code lease} and
 * {@code ttl}, if it has them. Those of a transaction are the keys that it can change, joined by commas.
 *
 * @param member the name of the member, such as {@code m1}
 * @param path decoded, such as {@code /v2/keys/foo}; unchanged if it is malformed
 * @param parameters of the form and the query, sorted by name; the value that etcd uses if a name occurs twice
 */
public record ReceivedRequest(String member, String method, String path, Map<String, String> parameters) {

    private static final Pattern GRPC_PATH = Pattern.compile("/\\w+(\\.\\w+)+/\\w+");

    /** Copies the parameters. */
    public ReceivedRequest {
        parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
    }

    /** Returns whether this is a message of a gRPC call, and not a request of the v2 API. */
    public boolean isGrpc() {
        return GRPC_PATH.matcher(path).matches();
    }

    /** Returns the request in one line: {@code m1 PUT /v2/keys/foo {value=bar}}. */
    @Override
    public String toString() {
        return member + " " + method + " " + path + (parameters.isEmpty() ? "" : " " + parameters);
    }
}
