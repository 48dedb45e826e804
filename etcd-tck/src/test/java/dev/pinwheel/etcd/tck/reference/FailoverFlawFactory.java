package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Adds a {@link FailoverFlaw} to the reference transport. */
final class FailoverFlawFactory implements TransportFactory, AutoCloseable {
    private final FailoverFlaw flaw;
    private final Queue<Transport> leftOpen = new ConcurrentLinkedQueue<>();

    FailoverFlawFactory(FailoverFlaw flaw) {
        this.flaw = flaw;
    }

    @Override
    public String name() {
        return flaw.name();
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.GRPC);
    }

    @Override
    public Transport create(TransportConfig config) {
        Transport transport = new ReferenceTransportFactory(Flaws.none()).create(config);
        return new Transport() {
            @Override
            public void execute(HttpRequest request, ResponseListener listener) {
                transport.execute(request, new Listener(transport, request, listener));
            }

            @Override
            public void close() {
                if (flaw == FailoverFlaw.STAYS_OPEN) {
                    leftOpen.add(transport);
                } else {
                    transport.close();
                }
            }
        };
    }

    @Override
    public void close() {
        leftOpen.forEach(Transport::close);
    }

    private final class Listener implements ResponseListener {
        private final Transport transport;
        private final HttpRequest request;
        private final ResponseListener listener;
        private boolean hasHead;
        private boolean isRepeated;
        private int chunks;
        private Optional<Exchange> exchange = Optional.empty();

        Listener(Transport transport, HttpRequest request, ResponseListener listener) {
            this.transport = transport;
            this.request = request;
            this.listener = listener;
        }

        @Override
        public void onStart(Exchange started) {
            exchange = Optional.of(started);
            if (isRepeated) {
                started.request(Long.MAX_VALUE);
            } else {
                listener.onStart(started);
            }
        }

        @Override
        public void onHeaders(ResponseHead head) {
            hasHead = true;
            listener.onHeaders(head);
        }

        @Override
        public void onData(ByteBuffer chunk) {
            boolean isWatch = request.uri().getPath().endsWith("/Watch");
            if (flaw == FailoverFlaw.LOSES_A_CHUNK_OF_A_STREAM && isWatch && ++chunks == 3) {
                exchange.orElseThrow().request(1);
            } else {
                listener.onData(chunk);
            }
        }

        @Override
        public void onTrailers(Headers trailers) {
            listener.onTrailers(trailers);
        }

        @Override
        public void onComplete() {
            listener.onComplete();
        }

        @Override
        public void onFailure(TransportException failure) {
            boolean isLost = failure.kind() == Kind.CONNECTION_LOST && !hasHead && !request.hasOpenBody();
            if (flaw == FailoverFlaw.REPEATS_LOST_REQUESTS && isLost && !isRepeated) {
                isRepeated = true;
                transport.execute(request, this);
            } else if ((flaw == FailoverFlaw.CALLS_LOST_REQUESTS_UNSENT && isLost)
                    || (flaw == FailoverFlaw.CALLS_CANCELLED_REQUESTS_UNSENT && failure.kind() == Kind.CANCELLED)) {
                listener.onFailure(new TransportException(failure.kind(), true, "not sent", failure));
            } else {
                listener.onFailure(failure);
            }
        }
    }
}
