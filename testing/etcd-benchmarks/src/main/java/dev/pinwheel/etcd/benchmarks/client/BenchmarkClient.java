package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Pinwheel's v2 client, with default options. Thread-safe. */
public final class BenchmarkClient implements AutoCloseable {
    private final String name;
    private final EtcdV2Client client;
    private final KeysApi keys;
    private final AsyncKeysApi asyncKeys;

    /**
     * Builds the client.
     *
     * @param transport the name of a transport on the class path
     * @param timeout the timeout for each call, or zero to use the client's default
     */
    public BenchmarkClient(String transport, List<String> endpoints, Duration timeout) {
        name = "pinwheel-" + transport;
        client = EtcdV2Client.builder()
                .endpoints(endpoints.toArray(String[]::new))
                .transport(transport)
                .build();
        EtcdV2Client limited = timeout.isZero() ? client : client.withDeadline(timeout);
        keys = limited.keys();
        asyncKeys = limited.async().keys();
    }

    /** Returns the client's name as shown in reports, such as "pinwheel-jetty". */
    public String name() {
        return name;
    }

    /** Makes a call and waits for the response. Uses the asynchronous API if {@code withFuture} is true. */
    public KeysResponse call(Call call, boolean withFuture) {
        return withFuture ? start(call).join() : call(call);
    }

    /** Makes a call and waits for the response. */
    public KeysResponse call(Call call) {
        return switch (call.kind()) {
            case GET, QUORUM_GET, DIR -> keys.get(call.key(), options(call));
            case SET -> keys.set(call.key(), call.value());
            case POST -> keys.createInOrder(call.key(), call.value());
        };
    }

    /** Starts a call. */
    public CompletableFuture<KeysResponse> start(Call call) {
        return switch (call.kind()) {
            case GET, QUORUM_GET, DIR -> asyncKeys.get(call.key(), options(call));
            case SET -> asyncKeys.set(call.key(), call.value());
            case POST -> asyncKeys.createInOrder(call.key(), call.value());
        };
    }

    private static GetOptions options(Call call) {
        return switch (call.kind()) {
            case QUORUM_GET -> GetOptions.quorum();
            case DIR -> GetOptions.recursive();
            default -> GetOptions.none();
        };
    }

    /** Opens a blocking watch for events with an index greater than {@code after}. */
    public Watch watch(String key, long after) {
        return new Watch(keys.watcher(key, WatchOptions.after(after)));
    }

    /**
     * Opens an asynchronous watch for events with an index greater than {@code after}.
     *
     * @param onEvent receives each event's updated node
     * @param onEnd receives the cause if the watch ends unexpectedly
     * @return an action that closes the watch
     */
    @SuppressWarnings("FutureReturnValueIgnored") // A watch that never opened needs no cancellation.
    public Runnable subscribe(String key, long after, Consumer<Node> onEvent, Consumer<Throwable> onEnd) {
        CompletableFuture<Flow.Subscription> opened = new CompletableFuture<>();
        asyncKeys.watch(key, WatchOptions.after(after)).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                opened.complete(subscription);
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(WatchEvent event) {
                onEvent.accept(nodeOf(event));
            }

            @Override
            public void onError(Throwable failure) {
                onEnd.accept(failure);
            }

            @Override
            public void onComplete() {
                onEnd.accept(new IllegalStateException("the watch completed"));
            }
        });
        return () -> {
            opened.thenAccept(Flow.Subscription::cancel);
        };
    }

    /** Returns the event's node. The cast is safe, because by default a watch fails instead of emitting a gap event. */
    private static Node nodeOf(WatchEvent event) {
        return ((WatchEvent.Change) event).node();
    }

    /** Returns the category under which a failure is reported, such as "cluster-unknown". */
    public String errorClass(Throwable failure) {
        return ErrorClasses.of(failure);
    }

    @Override
    public void close() {
        client.close();
    }

    /** A blocking watch. Only one thread may read from it, but any thread may close it. */
    public record Watch(Watcher watcher) implements AutoCloseable {

        /** Waits for the next event and returns the updated node. */
        public Node next() {
            return nodeOf(watcher.next());
        }

        @Override
        public void close() {
            watcher.close();
        }
    }
}
