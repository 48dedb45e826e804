package dev.pinwheel.etcd.embedded.differential;

import dev.pinwheel.etcd.embedded.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Sends requests to either the real or the embedded server. Normalizes the indexes and times in the responses, so that
 * the two servers can be compared.
 */
final class ComparedServer {
    private static final Duration MAX_WATCH = Duration.ofMillis(300);
    private static final Duration MAX_WAIT = Waits.LIMIT;
    private static final Pattern OFFSET = Pattern.compile("\\{\\+(\\d+)}");
    private static final Pattern INDEX = Pattern.compile("(Index\":|index\":|\\[)(\\d+)|(\\d+)(?=])|(\\d{20})");
    private static final Pattern CLOCK = Pattern.compile("\"(expiration|ttl)\":(\"[^\"]*\"|\\d+)");

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(MAX_WAIT)
            .build();
    private final URI endpoint;

    ComparedServer(URI endpoint) {
        this.endpoint = endpoint;
    }

    /** A watch response, and a future that completes when its whole body has been read. */
    record Watch(HttpResponse<InputStream> response, CompletableFuture<String> body) {}

    /** The responses to one request sequence. Closing this object closes any watches that are still waiting. */
    record Responses(List<String> answers, List<Watch> watches, long base) implements AutoCloseable {
        /**
         * Waits briefly for each watch to fire on either server. If it fires on one, waits much longer for the other.
         */
        void awaitSameEvents(Responses other) {
            for (int i = 0; i < watches.size(); i++) {
                CompletableFuture<String> own = watches.get(i).body();
                CompletableFuture<String> others = other.watches().get(i).body();
                if (endsWithin(CompletableFuture.anyOf(own, others), MAX_WATCH)) {
                    var _ = endsWithin(CompletableFuture.allOf(own, others), MAX_WAIT);
                } else {
                    own.obtrudeValue("nothing");
                    others.obtrudeValue("nothing");
                }
            }
        }

        /** Returns all responses, with the watch responses last. */
        List<String> all() {
            List<String> all = new ArrayList<>(answers);
            for (Watch watch : watches) {
                HttpResponse<InputStream> head = watch.response();
                all.add("watch: "
                        + show(head.statusCode(), index(head), watch.body().getNow("nothing"), base));
            }
            return all;
        }

        @Override
        public void close() throws IOException {
            for (Watch watch : watches) {
                watch.response().body().close();
            }
        }
    }

    /** Deletes all keys, and sends the requests. */
    Responses play(List<Step> steps) throws IOException, InterruptedException {
        for (String key : List.of("/a", "/b", "/_h", "/q")) {
            send("DELETE", key, "recursive=true");
        }
        long base = index(send("PUT", "/b", "value=0"));
        List<String> answers = new ArrayList<>();
        List<Watch> watches = new ArrayList<>();
        for (Step step : steps) {
            String parameters = OFFSET.matcher(step.parameters())
                    .replaceAll(offset -> Long.toString(base + Long.parseLong(offset.group(1))));
            if (step.isWatch()) {
                watches.add(watch(step.key(), parameters));
            } else {
                answers.add(show(send(step.method(), step.key(), parameters), base));
            }
        }
        touchAllKeys();
        return new Responses(answers, watches, base);
    }

    // Returns when the response headers arrive, which means that the server has registered the watch.
    private Watch watch(String key, String parameters) throws IOException, InterruptedException {
        HttpRequest request = request("GET", key, "wait=true&" + parameters).build();
        HttpResponse<InputStream> response = client.send(request, BodyHandlers.ofInputStream());
        return new Watch(
                response,
                CompletableFuture.supplyAsync(
                        () -> read(response.body()), task -> new Thread(task, "watch-reader").start()));
    }

    /** Changes every key, so that most watches get an event. */
    private void touchAllKeys() throws IOException, InterruptedException {
        for (String key : List.of("/a", "/b", "/_h", "/q")) {
            send("DELETE", key, "recursive=true");
        }
        for (String key : List.of("/a/x/y", "/a/_s", "/b/x", "/_h/x", "/q/z")) {
            send("PUT", key, "value=last");
        }
        for (String key : List.of("/a/x/y", "/a/x", "/a/_s", "/a", "/b/x", "/b", "/_h/x", "/_h", "/q/z", "/q")) {
            send("DELETE", key, "recursive=true");
        }
    }

    private static boolean endsWithin(CompletableFuture<?> future, Duration time) {
        return future.thenApply(_ -> true)
                .completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static String read(InputStream body) {
        try (InputStream closing = body) {
            return new String(closing.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException cut) {
            return "cut";
        }
    }

    private HttpResponse<String> send(String method, String key, String parameters)
            throws IOException, InterruptedException {
        return client.send(request(method, key, parameters).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String method, String key, String parameters) {
        URI target = URI.create(endpoint + "/v2/keys" + key + (parameters.isEmpty() ? "" : "?" + parameters));
        return HttpRequest.newBuilder(target).timeout(MAX_WAIT).method(method, HttpRequest.BodyPublishers.noBody());
    }

    private static long index(HttpResponse<?> answer) {
        return answer.headers().firstValueAsLong("X-Etcd-Index").orElse(-1);
    }

    private static String show(HttpResponse<String> answer, long base) {
        return show(answer.statusCode(), index(answer), answer.body(), base);
    }

    private static String show(int status, long index, String body, long base) {
        String masked = CLOCK.matcher(body).replaceAll("\"$1\":*");
        String relative = INDEX.matcher(masked).replaceAll(found -> relative(found, base));
        return status + " at " + (index == 0 ? "none" : index - base) + " " + relative.strip();
    }

    // Rewrites an index as an offset from base. Smaller numbers, such as stored values, are left unchanged.
    private static String relative(MatchResult found, long base) {
        String digits = found.group().replaceAll("\\D", "");
        long number = Long.parseLong(digits);
        return number < base ? found.group() : found.group().replace(digits, "+" + (number - base));
    }
}
