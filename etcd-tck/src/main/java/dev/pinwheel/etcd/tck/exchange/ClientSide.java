package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Step;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Acts as the caller and the listener of one exchange. Thread-safe. */
final class ClientSide {
    private final ExchangeScript script;
    private final Content request;
    private final long maxDemand;
    private final Transport transport;
    private final Timeouts timeouts;
    private final RecordingListener listener;
    private final CountDownLatch headOrFailure = new CountDownLatch(1);
    private final AtomicInteger sentBytes = new AtomicInteger();
    private volatile boolean hasClosedTransport;
    private volatile boolean hasCancelledBeforeEnd;

    /** Serializes calls to send(). The permit is not released after the last part, so nothing can follow it. */
    private final Semaphore sending = new Semaphore(1);

    ClientSide(ExchangeScript script, Content request, long maxDemand, Transport transport, Timeouts timeouts) {
        this.script = script;
        this.request = request;
        this.maxDemand = maxDemand;
        this.transport = transport;
        this.timeouts = timeouts;
        this.listener = RecordingListener.demanding(0, timeouts);
    }

    RecordingListener listener() {
        return listener;
    }

    /** Returns how many bytes of the request's body the transport has been given. */
    int sentBytes() {
        return sentBytes.get();
    }

    boolean hasClosedTransport() {
        return hasClosedTransport;
    }

    boolean hasCancelledBeforeEnd() {
        return hasCancelledBeforeEnd;
    }

    void start(URI uri) {
        listener.on(Signal.HEADERS, this::onHeaders);
        listener.on(Signal.DATA, this::onData);
        listener.on(Signal.FAILURE, headOrFailure::countDown);
        transport.execute(request(uri), listener);
    }

    private HttpRequest request(URI uri) {
        Headers headers = Headers.of(RawServer.UNBUFFERED, "true");
        return switch (script.body()) {
            case ExchangeScript.OpenBody _ ->
                HttpRequest.builder("POST", uri).headers(headers).openBody().build();
            case ExchangeScript.WholeBody(var bytes)
            when bytes == 0 -> HttpRequest.builder("GET", uri).headers(headers).build();
            case ExchangeScript.WholeBody(var bytes) ->
                HttpRequest.builder("PUT", uri)
                        .headers(headers)
                        .body(nextPart(bytes))
                        .build();
        };
    }

    /** Waits for the headers or a failure. Returns false if the exchange hangs. */
    boolean awaitHead() throws InterruptedException {
        return headOrFailure.await(timeouts.longTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs the steps, and waits for the terminal signal. Returns normally on a hang, which is reported later. */
    void play(Consumer<Step> server) throws InterruptedException {
        for (Step step : script.steps()) {
            if (!(step instanceof ExchangeScript.AwaitHead)) {
                play(step, server);
            } else if (!awaitHead()) {
                return;
            }
        }
        listener.request(maxDemand);
        if (script.end().isEmpty()) {
            cancel();
        } else if (script.hasOpenBody()) {
            sending.acquire();
            listener.exchange().send(new byte[0], true);
        }
        listener.endsWithin(timeouts.longTimeout());
    }

    private void play(Step step, Consumer<Step> server) throws InterruptedException {
        switch (step) {
            case ExchangeScript.Request(var chunks) -> listener.request(Math.min(chunks, maxDemand));
            case ExchangeScript.Send(var bytes) -> {
                sending.acquire();
                sendAndRelease(bytes);
            }
            case ExchangeScript.Pause(var micros) -> timeouts.pause(scaled(micros));
            case ExchangeScript.Cancel _ -> cancel();
            case ExchangeScript.Close _ -> {
                hasClosedTransport = true;
                transport.close();
            }
            case ExchangeScript.Write _, ExchangeScript.EndResponse _ -> server.accept(step);
            case ExchangeScript.AwaitHead _ -> {} // The loop over the steps handles it, because a hang ends the loop.
        }
    }

    private void cancel() {
        if (listener.failure().isEmpty()) {
            hasCancelledBeforeEnd = true;
        }
        listener.cancel();
    }

    private void onHeaders() {
        headOrFailure.countDown();
        LockSupport.parkNanos(scaled(script.listener().microsInOnHeaders()).toNanos());
        sendInsideSignal();
    }

    private void onData() {
        sendInsideSignal();
        if (script.listener().demandInOnData() > 0) {
            listener.request(script.listener().demandInOnData());
        }
    }

    /** Skips sending if the caller is already sending. Waiting could deadlock on a lock that the transport holds. */
    private void sendInsideSignal() {
        if (script.body() instanceof ExchangeScript.OpenBody open && open.bytesInSignal() > 0 && sending.tryAcquire()) {
            sendAndRelease(open.bytesInSignal());
        }
    }

    private void sendAndRelease(int bytes) {
        try {
            listener.exchange().send(nextPart(bytes), false);
        } finally {
            sending.release();
        }
    }

    private byte[] nextPart(int length) {
        return request.bytes(sentBytes.getAndAdd(length), length);
    }

    private Duration scaled(int micros) {
        return timeouts.scaled(Duration.ofNanos(micros * 1_000L));
    }
}
