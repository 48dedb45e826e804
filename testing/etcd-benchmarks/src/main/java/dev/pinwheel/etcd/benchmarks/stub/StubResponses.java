package dev.pinwheel.etcd.benchmarks.stub;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Canned etcd v2 responses, cached by key and HTTP method. Not thread-safe. */
final class StubResponses {
    private static final int DIR_VALUE = 100;
    private static final String INDEXES = ",\"modifiedIndex\":1234567,\"createdIndex\":1234567}";

    private static final String KEYS = "/v2/keys";

    private final Map<String, ByteBuffer> gets = new HashMap<>();
    private final Map<String, ByteBuffer> sets = new HashMap<>();
    private final String value;
    private final ByteBuffer dir;
    private final ByteBuffer version;

    /** Prepares responses with {@code valueSize}-byte values, and a directory listing with {@code nodes} entries. */
    StubResponses(int valueSize, int nodes) {
        value = "v".repeat(valueSize);
        dir = response("{\"action\":\"get\",\"node\":" + directory(nodes) + "}\n");
        version = response("{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}");
    }

    /** Returns the response to a request. Any path prefix before {@code /v2/keys} is ignored. */
    ByteBuffer to(String method, String target) {
        if (!method.equals("GET")) {
            return sets.computeIfAbsent(keyIn(target), this::set).duplicate();
        }
        if (target.contains("/v2/keys/bench")) {
            return gets.computeIfAbsent(keyIn(target), this::get).duplicate();
        }
        return target.contains(KEYS) ? dir.duplicate() : version.duplicate();
    }

    private static String keyIn(String target) {
        int query = target.indexOf('?');
        return target.substring(target.indexOf(KEYS) + KEYS.length(), query < 0 ? target.length() : query);
    }

    private ByteBuffer get(String key) {
        return response("{\"action\":\"get\",\"node\":" + node(key) + "}\n");
    }

    private ByteBuffer set(String key) {
        return response("{\"action\":\"set\",\"node\":" + node(key) + ",\"prevNode\":" + node(key) + "}\n");
    }

    private String node(String key) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"" + INDEXES;
    }

    private static String directory(int size) {
        StringBuilder nodes = new StringBuilder("{\"key\":\"/dir1000\",\"dir\":true,\"nodes\":[");
        for (int i = 0; i < size; i++) {
            nodes.append(i == 0 ? "" : ",")
                    .append(String.format("{\"key\":\"/dir1000/n%04d\",\"value\":\"", i))
                    .append("v".repeat(DIR_VALUE))
                    .append('"')
                    .append(INDEXES);
        }
        return nodes.append("]").append(INDEXES).toString();
    }

    private static ByteBuffer response(String body) {
        byte[] message = ("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
                        + "X-Etcd-Cluster-Id: cdf818194e3a8c32\r\nX-Etcd-Index: 1234567\r\nX-Raft-Index: 2345678\r\n"
                        + "X-Raft-Term: 2\r\nDate: Sat, 28 Nov 2026 12:00:00 GMT\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
        ByteBuffer direct = ByteBuffer.allocateDirect(message.length);
        direct.put(message).flip();
        return direct;
    }
}
