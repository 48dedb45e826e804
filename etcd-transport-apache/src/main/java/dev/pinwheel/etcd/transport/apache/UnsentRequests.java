package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import org.apache.hc.client5.http.async.AsyncExecCallback;
import org.apache.hc.client5.http.async.AsyncExecChain;
import org.apache.hc.client5.http.async.AsyncExecChainHandler;
import org.apache.hc.core5.http.EntityDetails;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.nio.AsyncDataConsumer;
import org.apache.hc.core5.http.nio.AsyncEntityProducer;
import org.jspecify.annotations.Nullable;

/**
 * Retries a request on another connection if its pooled connection was closed before the request could be sent (T4.5,
 * T7.4).
 *
 * <p>HttpClient has its own stale connection check, but in 5.5 that covers only HTTP/2.
 */
final class UnsentRequests implements AsyncExecChainHandler {
    private static final int MAX_ATTEMPTS = 1_000; // Only a custom connection manager can reach this limit.

    @Override
    public void execute(
            HttpRequest request,
            @Nullable AsyncEntityProducer body,
            AsyncExecChain.Scope scope,
            AsyncExecChain chain,
            AsyncExecCallback callback)
            throws HttpException, IOException {
        chain.proceed(request, body, scope, new AsyncExecCallback() {
            @Override
            public void failed(Exception failure) {
                ApacheExchange exchange = ApacheExchange.of(scope.clientContext);
                if (exchange == null
                        || !exchange.hasMissedConnection()
                        || scope.execCount.incrementAndGet() > MAX_ATTEMPTS) {
                    callback.failed(failure);
                    return;
                }
                scope.execRuntime.discardEndpoint();
                try {
                    execute(request, body, scope, chain, callback);
                } catch (HttpException | IOException | RuntimeException refused) {
                    callback.failed(refused);
                }
            }

            // The other methods only forward.

            @Override
            public @Nullable AsyncDataConsumer handleResponse(HttpResponse response, @Nullable EntityDetails entity)
                    throws HttpException, IOException {
                return callback.handleResponse(response, entity);
            }

            @Override
            public void handleInformationResponse(HttpResponse response) throws HttpException, IOException {
                callback.handleInformationResponse(response);
            }

            @Override
            public void completed() {
                callback.completed();
            }
        });
    }
}
