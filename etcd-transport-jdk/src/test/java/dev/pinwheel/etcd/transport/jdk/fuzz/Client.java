package dev.pinwheel.etcd.transport.jdk.fuzz;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The client side of a fuzz run. It owns the transport, and tracks its calls and threads. */
final class Client implements AutoCloseable {
    static final int TIMEOUT_SECONDS = 30;
    private static final int BODY_LIMIT = 100_000;

    /** The maximum number of bytes that the transport may buffer for one response. */
    static final int MAX_HELD = BODY_LIMIT + 1024 * 1024;

    final List<Call> calls = new ArrayList<>();
    private final URI server;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Throwable> uncaught = new AtomicReference<>();
    private final Transport transport = new JdkTransportFactory()
            .create(TransportConfig.builder()
                    .http2(Http2.PRIOR_KNOWLEDGE)
                    .connectTimeout(Duration.ZERO)
                    .maxConnectionsPerEndpoint(1)
                    .bodyLimit(BODY_LIMIT)
                    .threads(this::newThread)
                    .build());

    Client(URI server) {
        this.server = server;
    }

    private Thread newThread(Runnable task) {
        Thread thread = Thread.ofPlatform().name("fuzzed-client").daemon().unstarted(task);
        thread.setUncaughtExceptionHandler((_, thrown) -> uncaught.set(thrown));
        threads.add(thread);
        return thread;
    }

    /**
     * Starts a call.
     *
     * @param isBlocking whether to use {@code executeOnCaller}, on a new thread
     */
    void start(Headers headers, int length, boolean takesAll, boolean isBlocking) {
        Call call = new Call(calls.size(), server, headers, length, takesAll);
        calls.add(call);
        if (isBlocking) {
            concurrently(() -> transport.executeOnCaller(call.request, call));
        } else {
            transport.execute(call.request, call);
        }
    }

    void concurrently(Runnable task) {
        newThread(task).start();
    }

    void awaitEnd(Call call) {
        assertThat(call.ended).as("the end of %s", call).succeedsWithin(TIMEOUT_SECONDS, SECONDS);
    }

    /** Closes the transport. Checks that every call finished exactly once, and that every thread has exited. */
    @Override
    public void close() {
        transport.close();
        calls.forEach(this::awaitEnd);
        for (int i = 0; i < threads.size(); i++) {
            assertThat(hasEnded(threads.get(i))).as("the end of a thread").isTrue();
        }
        assertThat(uncaught.get()).isNull();
        for (Call call : calls) {
            assertThat(call.signals).as("%s", call).matches("S(HD*T?C|(HD*T?)?F)");
            for (Throwable cause = call.failure; cause != null; cause = cause.getCause()) {
                assertThat(cause).isInstanceOf(IOException.class);
                assertThat(cause.toString()).doesNotContain(Call.SECRET, "\n", "\r");
            }
        }
    }

    private static boolean hasEnded(Thread thread) {
        try {
            thread.join(SECONDS.toMillis(TIMEOUT_SECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }
}
