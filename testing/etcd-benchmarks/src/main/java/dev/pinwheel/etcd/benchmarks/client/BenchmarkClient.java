package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A v2 client to benchmark. Implementations are thread-safe. */
public interface BenchmarkClient extends AutoCloseable {

    /** Returns the client's name as shown in reports, such as "raw-jetty". */
    String name();

    /** Makes a call and waits for the response. */
    KeysResponse call(Call call) throws IOException;

    /** Makes a call and waits for the response. Uses the asynchronous API if {@code withFuture} is true. */
    default KeysResponse call(Call call, boolean withFuture) throws IOException {
        return withFuture ? start(call).join() : call(call);
    }

    /** Starts a call. */
    CompletableFuture<KeysResponse> start(Call call);

    /** Opens a blocking watch for events with an index greater than {@code after}. */
    Watch watch(String key, long after);

    /**
     * Opens an asynchronous watch for events with an index greater than {@code after}.
     *
     * @param onEvent receives each event's updated node
     * @param onEnd receives the cause if the watch ends unexpectedly
     * @return an action that closes the watch
     */
    Runnable subscribe(String key, long after, Consumer<Node> onEvent, Consumer<Throwable> onEnd);

    /** Returns the category under which a failure is reported, such as "cluster-unknown". */
    String errorClass(Throwable failure);

    @Override
    void close();

    /** A blocking watch. Only one thread may read from it, but any thread may close it. */
    interface Watch extends AutoCloseable {

        /** Waits for the next event and returns the updated node. */
        Node next() throws IOException;

        @Override
        void close();
    }
}
