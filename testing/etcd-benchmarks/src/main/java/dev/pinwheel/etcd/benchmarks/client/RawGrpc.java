package dev.pinwheel.etcd.benchmarks.client;

import java.io.IOException;
import java.util.Map;

/**
 * A bare HTTP/2 stack that makes blocking gRPC calls to one endpoint, with only the code that a careful user would add.
 */
public interface RawGrpc extends AutoCloseable {
    String CONTENT_TYPE = "application/grpc";

    /** What the client sends, too: a server needs some 10 % more CPU time for a timeout and the check for a leader. */
    Map<String, String> HEADERS = Map.of("TE", "trailers", "hasleader", "true");

    /**
     * Makes a client.
     *
     * @param stack apache, okhttp or jetty
     */
    static RawGrpc of(String stack, String endpoint) {
        return switch (stack) {
            case "apache" -> new RawGrpcApache(endpoint);
            case "okhttp" -> new RawGrpcOkHttp(endpoint);
            case "jetty" -> new RawGrpcJetty(endpoint);
            default -> throw new IllegalArgumentException("no HTTP stack is called " + stack);
        };
    }

    /** Sends a request body, and returns the body of a successful response. */
    byte[] call(String path, byte[] body) throws IOException;

    @Override
    void close();

    /** Checks the status, which is in the trailers, or in the headers of a refusal. */
    static void check(String status, String message) throws IOException {
        if (!"0".equals(status)) {
            throw new IOException("gRPC status " + status + ": " + message);
        }
    }
}
