package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.util.Set;
import java.util.function.Consumer;

/** Wraps a real transport, and lets a subclass decide what happens to each request. */
public abstract class InterceptingTransport implements TransportFactory {
    private final TransportFactory factory;

    /** Wraps the transport with this name. */
    protected InterceptingTransport(String name) {
        this(Transports.named(name));
    }

    protected InterceptingTransport(TransportFactory factory) {
        this.factory = factory;
    }

    /**
     * Handles a request from the client.
     *
     * @param real the wrapped transport, for sending the request later or without the client's listener
     * @param proceed sends the request with the method that the client called, and signals to the given listener
     */
    protected abstract void intercept(
            Transport real, HttpRequest request, ResponseListener listener, Consumer<ResponseListener> proceed);

    @Override
    public String name() {
        return "intercepting";
    }

    @Override
    public Set<Capability> capabilities() {
        return factory.capabilities();
    }

    @Override
    public Transport create(TransportConfig config) {
        Transport real = factory.create(config);
        return new Transport() {
            @Override
            public void execute(HttpRequest request, ResponseListener listener) {
                intercept(real, request, listener, to -> real.execute(request, to));
            }

            @Override
            public void executeOnCaller(HttpRequest request, ResponseListener listener) {
                intercept(real, request, listener, to -> real.executeOnCaller(request, to));
            }

            @Override
            public void close() {
                real.close();
            }
        };
    }
}
