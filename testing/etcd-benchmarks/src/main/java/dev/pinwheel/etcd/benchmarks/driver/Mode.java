package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.io.IOException;
import org.eclipse.jetty.util.VirtualThreads;

/** How the driver keeps calls in flight. */
enum Mode {
    /** Blocking calls, each on its own platform thread. */
    SYNC,
    /** Futures. */
    ASYNC,
    /** Blocking calls, each on its own virtual thread. */
    VIRTUAL;

    /** Makes a call and waits for the response. */
    KeysResponse call(BenchmarkClient client, Call call) throws IOException {
        return this == ASYNC ? client.start(call).join() : client.call(call);
    }

    /** Runs a task on a new thread: a virtual one in that mode, or else a platform thread. */
    void startThread(Runnable task) {
        if (this == VIRTUAL) {
            // The driver is compiled for Java 17, which has no API for virtual threads. Jetty calls it by reflection.
            VirtualThreads.getNamedVirtualThreadsExecutor("bench-").execute(task);
            return;
        }
        Thread thread = new Thread(task, "bench");
        thread.setDaemon(true);
        thread.start();
    }
}
