package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A minimal v2 client written directly on an HTTP library, as a baseline for Pinwheel. It uses a single endpoint, and
 * implements watches with long polling.
 */
public abstract class RawClient implements BenchmarkClient {
    static final String FORM = "application/x-www-form-urlencoded";

    final URI endpoint;

    private final String stack;

    RawClient(String stack, URI endpoint) {
        this.stack = stack;
        this.endpoint = endpoint;
    }

    /**
     * Creates a client.
     *
     * @param stack apache, okhttp or jetty
     * @param timeout the timeout for each call, or zero for no timeout
     * @param blocking whether only blocking calls will be made, which selects Apache's classic client
     */
    public static RawClient of(String stack, String endpoint, Duration timeout, boolean blocking) {
        URI uri = URI.create(endpoint);
        return switch (stack) {
            case "apache" -> blocking ? new RawApacheBlocking(uri, timeout) : new RawApacheAsync(uri, timeout);
            case "okhttp" -> new RawOkHttp(uri, timeout);
            case "jetty" -> new RawJetty(uri, timeout);
            default -> throw new IllegalArgumentException("no HTTP stack is called " + stack);
        };
    }

    @Override
    public String name() {
        return "raw-" + stack;
    }

    static String method(Call call) {
        return switch (call.kind()) {
            case GET, QUORUM_GET, DIR, WAIT -> "GET";
            case SET -> "PUT";
            case POST -> "POST";
        };
    }

    final String url(Call call) {
        String url = endpoint + "/v2/keys" + call.key();
        return switch (call.kind()) {
            case GET, SET, POST -> url;
            case QUORUM_GET -> url + "?quorum=true";
            case DIR -> url + "?recursive=true";
            case WAIT -> url + "?wait=true&waitIndex=" + (call.after() + 1);
        };
    }

    /** Returns the form-encoded request body for a write, or an empty array for a read. */
    static byte[] body(Call call) {
        return method(call).equals("GET")
                ? new byte[0]
                : ("value=" + URLEncoder.encode(call.value(), StandardCharsets.UTF_8))
                        .getBytes(StandardCharsets.US_ASCII);
    }

    /** Parses the response, and completes the future with the result or the failure. */
    static void complete(CompletableFuture<KeysResponse> future, ResponseReader response) {
        try {
            future.complete(response.read());
        } catch (IOException | RuntimeException failure) {
            future.completeExceptionally(failure);
        }
    }

    @FunctionalInterface
    interface ResponseReader {
        KeysResponse read() throws IOException;
    }

    @Override
    public Watch watch(String key, long after) {
        return new Watch() {
            private long last = after;

            @Override
            public Node next() throws IOException {
                Node node = call(new Call(Call.Kind.WAIT, key, "", last)).node();
                last = node.modifiedIndex();
                return node;
            }

            @Override
            public void close() {
                // Close the whole client, because the HTTP libraries have no common way to abort a blocking call.
                RawClient.this.close();
            }
        };
    }

    @Override
    public Runnable subscribe(String key, long after, Consumer<Node> onEvent, Consumer<Throwable> onEnd) {
        AtomicBoolean closed = new AtomicBoolean();
        poll(key, after, closed, onEvent, onEnd);
        return () -> closed.set(true);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
    private void poll(String key, long after, AtomicBoolean closed, Consumer<Node> onEvent, Consumer<Throwable> onEnd) {
        start(new Call(Call.Kind.WAIT, key, "", after)).whenComplete((response, failure) -> {
            if (response != null) {
                onEvent.accept(response.node());
            }
            if (closed.get()) {
                return;
            }
            if (response != null) {
                poll(key, response.node().modifiedIndex(), closed, onEvent, onEnd);
            } else {
                onEnd.accept(failure);
            }
        });
    }

    @Override
    public String errorClass(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof RefusedException refused) {
            return "etcd:" + refused.errorCode;
        }
        return cause == null ? "unknown" : cause.getClass().getSimpleName();
    }
}
