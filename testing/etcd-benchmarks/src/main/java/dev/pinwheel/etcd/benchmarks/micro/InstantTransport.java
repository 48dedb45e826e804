package dev.pinwheel.etcd.benchmarks.micro;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.nio.ByteBuffer;
import java.util.Set;

/** A stub transport that immediately returns the same response to every request, on the caller's thread. */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record InstantTransport(byte[] body) implements TransportFactory, Transport {
    private static final ResponseHead HEAD = new ResponseHead(200, "HTTP/1.1", SampleResponses.HEADERS);

    private static final Exchange EXCHANGE = new Exchange() {
        @Override
        public void request(long chunks) {
            // This stub delivers the response regardless of demand.
        }

        @Override
        public void cancel() {
            // The exchange ends before a caller can cancel it.
        }
    };

    @Override
    public String name() {
        return "instant";
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.CALLER_RUNS);
    }

    @Override
    public Transport create(TransportConfig config) {
        return this;
    }

    @Override
    public void execute(HttpRequest request, ResponseListener listener) {
        listener.onStart(EXCHANGE);
        listener.onHeaders(HEAD);
        listener.onData(ByteBuffer.wrap(body));
        listener.onComplete();
    }

    @Override
    public void executeOnCaller(HttpRequest request, ResponseListener listener) {
        execute(request, listener);
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
