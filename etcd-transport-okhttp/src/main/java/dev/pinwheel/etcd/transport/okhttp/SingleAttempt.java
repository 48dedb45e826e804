package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.net.ProtocolException;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Keeps a customizer from sending a request twice, with {@code retryOnConnectionFailure} or with an interceptor. It may
 * repeat a GET, and a request of which no byte was written. Before a write, an interceptor may also send a GET of its
 * own, which does not count as sending the write.
 */
final class SingleAttempt implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        Call call = chain.call();
        ExchangeProgress progress = ExchangeProgress.of(call);
        if (isSpent(call, progress)) {
            // OkHttp does not try again after an exception of this type.
            throw giveUp(call, progress, new ProtocolException("an interceptor has tried to send the request twice"));
        }
        progress.beginAttempt(!isGet(chain.request()) || isGet(call.request()));
        try {
            return chain.proceed(chain.request());
        } catch (IOException failure) {
            throw isSpent(call, progress) ? giveUp(call, progress, failure) : failure;
        }
    }

    private static boolean isSpent(Call call, ExchangeProgress progress) {
        return progress.isSent() && !isGet(call.request());
    }

    private static boolean isGet(Request request) {
        return request.method().equals("GET");
    }

    /** Cancels the call, so that OkHttp does not even connect for a repetition. */
    private static IOException giveUp(Call call, ExchangeProgress progress, IOException failure) {
        progress.failedFinally(failure);
        call.cancel();
        return failure;
    }
}
