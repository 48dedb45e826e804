package dev.pinwheel.etcd.internal.curl;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import tools.jackson.core.json.JsonFactory;

/** Passes each request to a listener as a curl command, and then sends it. Thread-safe. */
public final class CurlTransport implements Transport {
    private final Transport transport;
    private final Consumer<String> listener;
    private final CurlCommand command = new CurlCommand(new Secrets(new JsonFactory()));
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Adds a listener to a transport. */
    public CurlTransport(Transport transport, Consumer<String> listener) {
        this.transport = transport;
        this.listener = listener;
    }

    @Override
    public void execute(HttpRequest request, ResponseListener response) {
        reportCommand(request);
        transport.execute(request, response);
    }

    @Override
    public void executeOnCaller(HttpRequest request, ResponseListener response) {
        reportCommand(request);
        transport.executeOnCaller(request, response);
    }

    private void reportCommand(HttpRequest request) {
        try {
            listener.accept(command.of(request));
        } catch (Throwable thrown) {
            // A failing debug listener must not affect the request.
            Level level = hasWarned.getAndSet(true) ? Level.DEBUG : Level.WARNING;
            BackgroundLog.named("dev.pinwheel.etcd")
                    .log(
                            level,
                            "the curlListener failed. Calls are not affected,"
                                    + " and further failures will be logged at DEBUG",
                            thrown);
        }
    }

    /** Ignores the listener, which runs before the request leaves the calling thread. */
    @Override
    public boolean runsApplicationCode() {
        return transport.runsApplicationCode();
    }

    @Override
    public void close() {
        transport.close();
    }
}
