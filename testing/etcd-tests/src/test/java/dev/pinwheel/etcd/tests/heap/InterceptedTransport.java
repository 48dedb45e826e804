package dev.pinwheel.etcd.tests.heap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tests.support.InterceptingTransport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Lets a test decide how to deliver the first response that contains a marker, on each of a client's transports. */
final class InterceptedTransport extends InterceptingTransport {
    private final String marker;
    private final Consumer<Runnable> interceptor;
    private final Map<Transport, AtomicBoolean> armed = new ConcurrentHashMap<>();

    /** The interceptor gets the signal that makes the client handle the marker: the chunk in v3, and the end in v2. */
    InterceptedTransport(String name, String marker, Consumer<Runnable> interceptor) {
        super(name);
        this.marker = marker;
        this.interceptor = interceptor;
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.GRPC);
    }

    @Override
    protected void intercept(
            Transport real, HttpRequest request, ResponseListener listener, Consumer<ResponseListener> proceed) {
        AtomicBoolean isArmed = armed.computeIfAbsent(real, _ -> new AtomicBoolean(true));
        proceed.accept(wrap(listener, request.uri().getPath().startsWith("/v2"), isArmed));
    }

    private ResponseListener wrap(ResponseListener to, boolean isV2, AtomicBoolean isArmed) {
        return new ResponseListener() {
            private boolean hasMarker;

            @Override
            public void onStart(Exchange exchange) {
                to.onStart(exchange);
            }

            @Override
            public void onHeaders(ResponseHead head) {
                to.onHeaders(head);
            }

            @Override
            public void onData(ByteBuffer chunk) {
                hasMarker |= ISO_8859_1.decode(chunk.duplicate()).toString().contains(marker);
                deliver(!isV2, () -> to.onData(chunk));
            }

            @Override
            public void onTrailers(Headers trailers) {
                to.onTrailers(trailers);
            }

            @Override
            public void onComplete() {
                deliver(isV2, to::onComplete);
            }

            @Override
            public void onFailure(TransportException failure) {
                to.onFailure(failure);
            }

            private void deliver(boolean isDecisive, Runnable signal) {
                if (isDecisive && hasMarker && isArmed.getAndSet(false)) {
                    interceptor.accept(signal);
                } else {
                    signal.run();
                }
            }
        };
    }
}
