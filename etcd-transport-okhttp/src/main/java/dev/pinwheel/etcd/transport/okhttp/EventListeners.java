package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.util.ArrayList;
import java.util.List;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.Dispatcher;
import okhttp3.EventListener;
import okhttp3.Handshake;
import okhttp3.HttpUrl;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/** Forwards each event to several listeners, in order. Before 5.3, OkHttp supports only one listener. */
final class EventListeners extends EventListener {
    private final List<EventListener> listeners = new ArrayList<>(7);

    @SuppressWarnings("ReferenceEquality") // NONE is a singleton.
    EventListeners(EventListener... listeners) {
        for (EventListener listener : listeners) {
            if (listener != NONE) {
                this.listeners.add(listener);
            }
        }
    }

    @Override
    public void callStart(Call call) {
        listeners.forEach(listener -> listener.callStart(call));
    }

    @Override
    public void dispatcherQueueStart(Call call, Dispatcher dispatcher) {
        listeners.forEach(listener -> listener.dispatcherQueueStart(call, dispatcher));
    }

    @Override
    public void dispatcherQueueEnd(Call call, Dispatcher dispatcher) {
        listeners.forEach(listener -> listener.dispatcherQueueEnd(call, dispatcher));
    }

    @Override
    public void proxySelectStart(Call call, HttpUrl url) {
        listeners.forEach(listener -> listener.proxySelectStart(call, url));
    }

    @Override
    public void proxySelectEnd(Call call, HttpUrl url, List<Proxy> proxies) {
        listeners.forEach(listener -> listener.proxySelectEnd(call, url, proxies));
    }

    @Override
    public void dnsStart(Call call, String host) {
        listeners.forEach(listener -> listener.dnsStart(call, host));
    }

    @Override
    public void dnsEnd(Call call, String host, List<InetAddress> addresses) {
        listeners.forEach(listener -> listener.dnsEnd(call, host, addresses));
    }

    @Override
    public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
        listeners.forEach(listener -> listener.connectStart(call, address, proxy));
    }

    @Override
    public void secureConnectStart(Call call) {
        listeners.forEach(listener -> listener.secureConnectStart(call));
    }

    @Override
    public void secureConnectEnd(Call call, @Nullable Handshake handshake) {
        listeners.forEach(listener -> listener.secureConnectEnd(call, handshake));
    }

    @Override
    public void connectEnd(Call call, InetSocketAddress address, Proxy proxy, @Nullable Protocol protocol) {
        listeners.forEach(listener -> listener.connectEnd(call, address, proxy, protocol));
    }

    @Override
    public void connectFailed(
            Call call, InetSocketAddress address, Proxy proxy, @Nullable Protocol protocol, IOException failure) {
        listeners.forEach(listener -> listener.connectFailed(call, address, proxy, protocol, failure));
    }

    @Override
    public void connectionAcquired(Call call, Connection connection) {
        listeners.forEach(listener -> listener.connectionAcquired(call, connection));
    }

    @Override
    public void connectionReleased(Call call, Connection connection) {
        listeners.forEach(listener -> listener.connectionReleased(call, connection));
    }

    @Override
    public void requestHeadersStart(Call call) {
        listeners.forEach(listener -> listener.requestHeadersStart(call));
    }

    @Override
    public void requestHeadersEnd(Call call, Request request) {
        listeners.forEach(listener -> listener.requestHeadersEnd(call, request));
    }

    @Override
    public void requestBodyStart(Call call) {
        listeners.forEach(listener -> listener.requestBodyStart(call));
    }

    @Override
    public void requestBodyEnd(Call call, long bytes) {
        listeners.forEach(listener -> listener.requestBodyEnd(call, bytes));
    }

    @Override
    public void requestFailed(Call call, IOException failure) {
        listeners.forEach(listener -> listener.requestFailed(call, failure));
    }

    @Override
    public void responseHeadersStart(Call call) {
        listeners.forEach(listener -> listener.responseHeadersStart(call));
    }

    @Override
    public void responseHeadersEnd(Call call, Response response) {
        listeners.forEach(listener -> listener.responseHeadersEnd(call, response));
    }

    @Override
    public void responseBodyStart(Call call) {
        listeners.forEach(listener -> listener.responseBodyStart(call));
    }

    @Override
    public void responseBodyEnd(Call call, long bytes) {
        listeners.forEach(listener -> listener.responseBodyEnd(call, bytes));
    }

    @Override
    public void responseFailed(Call call, IOException failure) {
        listeners.forEach(listener -> listener.responseFailed(call, failure));
    }

    @Override
    public void callEnd(Call call) {
        listeners.forEach(listener -> listener.callEnd(call));
    }

    @Override
    public void callFailed(Call call, IOException failure) {
        listeners.forEach(listener -> listener.callFailed(call, failure));
    }

    @Override
    public void canceled(Call call) {
        listeners.forEach(listener -> listener.canceled(call));
    }

    @Override
    public void satisfactionFailure(Call call, Response response) {
        listeners.forEach(listener -> listener.satisfactionFailure(call, response));
    }

    @Override
    public void cacheHit(Call call, Response response) {
        listeners.forEach(listener -> listener.cacheHit(call, response));
    }

    @Override
    public void cacheMiss(Call call) {
        listeners.forEach(listener -> listener.cacheMiss(call));
    }

    @Override
    public void cacheConditionalHit(Call call, Response response) {
        listeners.forEach(listener -> listener.cacheConditionalHit(call, response));
    }

    @Override
    public void retryDecision(Call call, IOException failure, boolean retry) {
        listeners.forEach(listener -> listener.retryDecision(call, failure, retry));
    }

    @Override
    public void followUpDecision(Call call, Response response, @Nullable Request request) {
        listeners.forEach(listener -> listener.followUpDecision(call, response, request));
    }
}
