package dev.pinwheel.etcd.tck.reference;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Wraps the reference transport, and injects flaws. */
final class FlawedTransport implements Transport {
    private final ReferenceTransport transport;
    private final Flaws flaws;
    private final Queue<ResponseListener> kept = new ConcurrentLinkedQueue<>();

    FlawedTransport(ReferenceTransport transport, Flaws flaws) {
        this.transport = transport;
        this.flaws = flaws;
    }

    @Override
    public void execute(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        requireNonNull(listener, "listener");
        ResponseListener flawed = new FlawedListener(listener, flaws, kept);
        if (flaws.has(Flaw.KEEPS_ITS_LISTENERS)) {
            kept.add(listener);
        }
        if ((flaws.has(Flaw.GIVES_UP_ON_AN_INTERRUPTED_THREAD)
                        && Thread.currentThread().isInterrupted())
                || (flaws.has(Flaw.GIVES_UP_WHEN_INTERRUPTED_IN_EXECUTE) && isInterruptedMeanwhile())) {
            listener.onStart(new EndedExchange());
            listener.onFailure(new TransportException(Kind.CANCELLED, true, "interrupted", new IOException()));
            return;
        }
        if (flaws.has(Flaw.THROWS_FOR_AN_UNUSUAL_URI)) {
            Origin.of(request, flaws);
        }
        if (flaws.has(Flaw.STARTS_ON_ITS_OWN_THREAD)) {
            Thread.ofPlatform().daemon().start(() -> transport.execute(request, flawed));
        } else if (flaws.has(Flaw.WAITS_FOR_DNS_IN_EXECUTE) && !isKnown(request.uri())) {
            listener.onStart(new EndedExchange());
            listener.onFailure(new TransportException(Kind.CONNECT_FAILED, true, "unknown host", new IOException()));
        } else {
            transport.execute(changed(request), flawed);
        }
    }

    /**
     * Simulates an interruptible wait for a pool's lock, and returns whether the wait was interrupted. To avoid slowing
     * down other tests, it waits only if the thread's interrupt flag is already set.
     */
    private static boolean isInterruptedMeanwhile() {
        if (!Thread.interrupted()) {
            return false;
        }
        try {
            Thread.sleep(20);
            return false;
        } catch (InterruptedException again) {
            return true;
        } finally {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest changed(HttpRequest request) {
        log(request);
        if (flaws.has(Flaw.TAKES_ANY_SCHEME_FOR_HTTP) && request.uri().getHost() != null) {
            String rest = request.uri().getRawSchemeSpecificPart();
            String scheme = "https".equals(request.uri().getScheme()) ? "https:" : "http:";
            return request.toBuilder().uri(URI.create(scheme + rest)).build();
        }
        return request;
    }

    private void log(HttpRequest request) {
        System.Logger logger = System.getLogger(FlawedTransport.class.getName());
        if (flaws.has(Flaw.LOGS_CREDENTIALS)) {
            request.headers().fields().forEach(field -> logger.log(System.Logger.Level.TRACE, field.value()));
        }
        byte[] body = request.body().orElse(null);
        if (flaws.has(Flaw.LOGS_BODIES) && body != null) {
            logger.log(System.Logger.Level.TRACE, new String(body, StandardCharsets.ISO_8859_1));
        }
    }

    private static boolean isKnown(URI uri) {
        try {
            return uri.getHost() == null || InetAddress.getAllByName(uri.getHost()).length > 0;
        } catch (IOException unknown) {
            return false;
        }
    }

    @Override
    public void executeOnCaller(HttpRequest request, ResponseListener listener) {
        if (flaws.has(Flaw.RETURNS_FROM_CALLS_EARLY)) {
            transport.execute(request, listener);
        } else if (flaws.has(Flaw.HANDS_CALLS_TO_ANOTHER_THREAD)) {
            // Use a new thread, because the common pool's few, long-lived threads would break other rules as well.
            Executor newThread = task -> DaemonThread.start("tck-other-caller", task);
            CompletableFuture.runAsync(() -> transport.executeOnCaller(request, listener), newThread)
                    .join();
        } else {
            transport.executeOnCaller(request, new FlawedListener(listener, flaws, kept));
        }
    }

    @Override
    public void close() {
        transport.close();
    }
}
