package dev.pinwheel.etcd.tests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Compacts a real etcd through its JSON gateway. */
public final class GatewayCompaction {
    private GatewayCompaction() {}

    /** Discards the history before {@code revision}. */
    public static void compact(URI endpoint, long revision) {
        HttpRequest request = HttpRequest.newBuilder(endpoint.resolve("/v3/kv/compaction"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"revision\": " + revision + ", \"physical\": true}"))
                .build();
        try {
            HttpResponse<String> response =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IllegalStateException("the compaction failed: " + response.body());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
