package dev.pinwheel.etcd.embedded;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends requests to members with the JDK's HTTP client. */
final class Http {
    private static final Duration MAX_WAIT = Waits.LIMIT;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    HttpResponse<String> get(URI member, String key) throws IOException, InterruptedException {
        return client.send(request(member, key).GET().build(), BodyHandlers.ofString());
    }

    /** Sends a GET request to a path, without prepending {@code /v2/keys}. */
    HttpResponse<String> ask(URI member, String path) throws IOException, InterruptedException {
        return sendPath("GET", member, path);
    }

    /** Sends a JSON body to a path, without prepending {@code /v2/keys}. */
    HttpResponse<String> sendJson(String method, URI member, String path, String body)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(member.resolve(path))
                        .timeout(MAX_WAIT)
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    HttpResponse<String> put(URI member, String key, String form) throws IOException, InterruptedException {
        return client.send(write("PUT", member, key, form), BodyHandlers.ofString());
    }

    HttpResponse<String> send(String method, URI member, String key) throws IOException, InterruptedException {
        return client.send(
                request(member, key).method(method, BodyPublishers.noBody()).build(), BodyHandlers.ofString());
    }

    CompletableFuture<HttpResponse<String>> putLater(URI member, String key, String form) {
        return client.sendAsync(write("PUT", member, key, form), BodyHandlers.ofString());
    }

    /** Opens a watch, and returns as soon as the response headers arrive. */
    BufferedReader watch(URI member, String target) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(member + "/v2/keys" + target)).build();
        HttpResponse<InputStream> answer = client.send(request, BodyHandlers.ofInputStream());
        return new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8));
    }

    /**
     * Asserts that the watch stays silent for 200 ms, and returns a future for its next line. This needs a separate
     * thread, because the reader's {@code ready()} always returns false.
     */
    static Future<String> lineAfterSilence(BufferedReader watch) {
        FutureTask<String> line = new FutureTask<>(watch::readLine);
        Thread.ofPlatform().name("watch-reader").daemon().start(line);
        assertThatExceptionOfType(TimeoutException.class).isThrownBy(() -> line.get(200, TimeUnit.MILLISECONDS));
        return line;
    }

    HttpResponse<String> sendPath(String method, URI member, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(member.resolve(path))
                .timeout(MAX_WAIT)
                .method(method, BodyPublishers.noBody())
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    private static HttpRequest write(String method, URI member, String key, String form) {
        return request(member, key)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, BodyPublishers.ofString(form))
                .build();
    }

    private static HttpRequest.Builder request(URI member, String key) {
        return HttpRequest.newBuilder(URI.create(member + "/v2/keys" + key)).timeout(MAX_WAIT);
    }
}
