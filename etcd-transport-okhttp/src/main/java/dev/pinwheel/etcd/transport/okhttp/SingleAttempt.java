package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.net.ProtocolException;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Prevents a customizer from sending a request twice, whether through {@code retryOnConnectionFailure} or an
 * interceptor. Retries are allowed for a GET, and for any other request if none of its bytes were written. An
 * interceptor may also send its own GET before a write, which does not mark the write as sent.
 */
final class SingleAttempt implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        Call call = chain.call();
        ExchangeProgress progress = ExchangeProgress.of(call);
        if (isSpent(call, progress)) {
            // OkHttp does not try again after an exception of this type.
            throw giveUp(call, progress, new ProtocolException("an interceptor tried to send the request twice"));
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

    /** Records the failure and cancels the call, so that OkHttp does not even connect for a retry. */
    private static IOException giveUp(Call call, ExchangeProgress progress, IOException failure) {
        progress.failedFinally(failure);
        call.cancel();
        return failure;
    }
}
