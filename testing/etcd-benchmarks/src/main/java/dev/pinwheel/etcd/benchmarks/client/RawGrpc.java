package dev.pinwheel.etcd.benchmarks.client;

import java.io.IOException;
import java.util.Map;

/**
 * A minimal gRPC client written directly on an HTTP/2 library, as a baseline for Pinwheel. It makes blocking calls to a
 * single endpoint.
 */
public interface RawGrpc extends AutoCloseable {
    String CONTENT_TYPE = "application/grpc";

    /**
     * Headers that Pinwheel also sends, included to keep the comparison fair. Headers affect the server's load: a
     * timeout and the leader check together cost it about 10% more CPU time.
     */
    Map<String, String> HEADERS = Map.of("TE", "trailers", "hasleader", "true");

    /**
     * Creates a client.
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

    /**
     * Throws unless the gRPC status is OK. The status comes from the trailers, or from the headers if the server
     * rejected the call.
     */
    static void check(String status, String message) throws IOException {
        if (!"0".equals(status)) {
            throw new IOException("gRPC status " + status + ": " + message);
        }
    }
}
