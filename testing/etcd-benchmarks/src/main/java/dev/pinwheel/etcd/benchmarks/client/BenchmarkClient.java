package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A client that the driver measures. Safe for use by many threads. */
public interface BenchmarkClient extends AutoCloseable {

    /** Returns the name in the report, such as "raw-jetty". */
    String name();

    /** Makes a call and waits for the response. */
    KeysResponse call(Call call) throws IOException;

    /** Makes a call, blocking or with a future, and waits for the response. */
    default KeysResponse call(Call call, boolean withFuture) throws IOException {
        return withFuture ? start(call).join() : call(call);
    }

    /** Starts a call. */
    CompletableFuture<KeysResponse> start(Call call);

    /** Opens a watch for a thread that waits for each event; the first event has an index above {@code after}. */
    Watch watch(String key, long after);

    /**
     * Opens a watch that needs no thread of the caller.
     *
     * @param onEvent receives the node after each event with an index above {@code after}
     * @param onEnd receives the reason if the watch ends on its own
     * @return closes the watch
     */
    Runnable subscribe(String key, long after, Consumer<Node> onEvent, Consumer<Throwable> onEnd);

    /** Names a failure of this client for the report, such as "cluster-unknown". */
    String errorClass(Throwable failure);

    @Override
    void close();

    /** A watch whose events one thread reads. Any thread may close it. */
    interface Watch extends AutoCloseable {

        /** Waits for the next event and returns the node after it. */
        Node next() throws IOException;

        @Override
        void close();
    }
}
