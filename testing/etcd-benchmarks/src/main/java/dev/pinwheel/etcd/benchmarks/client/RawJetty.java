package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.client.BufferingResponseListener;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Calls the v2 API directly with Jetty's client. */
final class RawJetty extends RawClient {
    private static final int MAX_BODY = 64 << 20;

    private final HttpClient client = new HttpClient();
    private final Duration timeout;

    RawJetty(URI endpoint, Duration timeout) {
        super("jetty", endpoint);
        this.timeout = timeout;
        QueuedThreadPool threads = new QueuedThreadPool();
        threads.setDaemon(true);
        client.setExecutor(threads);
        client.setMaxConnectionsPerDestination(Integer.MAX_VALUE);
        client.setMaxRequestsQueuedPerDestination(Integer.MAX_VALUE);
        client.setFollowRedirects(false);
        client.setHttpCookieStore(new HttpCookieStore.Empty());
        client.setIdleTimeout(0);
        LifeCycle.start(client);
        client.getContentDecoderFactories().clear();
    }

    @Override
    public KeysResponse call(Call call) throws IOException {
        try {
            ContentResponse response = request(call).send();
            return read(response, response.getContent());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (TimeoutException | ExecutionException failed) {
            throw new IOException(failed);
        }
    }

    @Override
    public CompletableFuture<KeysResponse> start(Call call) {
        CompletableFuture<KeysResponse> future = new CompletableFuture<>();
        request(call).send(new BufferingResponseListener(MAX_BODY) {
            @Override
            public void onComplete(Result result) {
                if (result.isFailed()) {
                    future.completeExceptionally(result.getFailure());
                } else {
                    complete(future, () -> read(result.getResponse(), getContent()));
                }
            }
        });
        return future;
    }

    private Request request(Call call) {
        Request request = client.newRequest(URI.create(url(call)))
                .method(method(call))
                .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        byte[] body = body(call);
        return body.length == 0 ? request : request.body(new BytesRequestContent(FORM, body));
    }

    private KeysResponse read(Response response, byte[] body) throws IOException {
        return RawResponses.read(
                endpoint, response.getStatus(), name -> response.getHeaders().get(name), body);
    }

    @Override
    public void close() {
        LifeCycle.stop(client);
    }
}
