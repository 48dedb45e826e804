package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Serial;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.Queue;
import java.util.stream.Stream;
import okhttp3.Headers;
import okhttp3.Interceptor.Chain;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.AsyncTimeout;

/**
 * Skips interim (1xx) responses over HTTP/2. OkHttp 4 skips only the first, and has no public method that reads on. Our
 * sockets can't drop these frames, because they update the HPACK table.
 *
 * <p>The reflection runs only on OkHttp 4.12, and only after a second interim response.
 */
final class Http2InterimResponses {
    private static final int SWITCHING_PROTOCOLS = 101;
    // OkHttp queues headers without a limit, so an endless series of interim responses would fill the heap.
    private static final int MAX_SKIPPED = 100;

    private Http2InterimResponses() {}

    /**
     * Stops OkHttp before it opens an interim response's empty body. It would then consider the call complete, ignore
     * cancellation, and return the connection to the pool.
     */
    static final class UnskippedException extends ProtocolException {
        @Serial
        private static final long serialVersionUID = 1L;

        private final transient Response response;

        UnskippedException(Response response) {
            super("OkHttp did not skip an interim response");
            this.response = response;
        }
    }

    static boolean isInterim(Response response) {
        return response.code() < 200
                && response.code() >= 100
                && response.code() != SWITCHING_PROTOCOLS
                && HeadInterceptor.isHttp2(response.protocol());
    }

    /** Sends the request, and returns the final response. Only the last network interceptor may call this. */
    static Response proceed(Chain chain) throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (IOException failure) {
            // If writing the request has failed too, OkHttp throws that exception and suppresses ours. All streams of
            // a failed connection share that exception, so it may also hold another call's response.
            UnskippedException unskipped = Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                    .filter(UnskippedException.class::isInstance)
                    .map(UnskippedException.class::cast)
                    .filter(candidate -> candidate.response.request().equals(chain.request()))
                    .findFirst()
                    .orElseThrow(() -> failure);
            try {
                return finalResponseAfter(unskipped.response);
            } catch (InvocationTargetException failed) {
                throw RequestWriter.causeOf(failed);
            } catch (ReflectiveOperationException unavailable) {
                unskipped.initCause(unavailable);
                throw unskipped;
            }
        }
    }

    private static Response finalResponseAfter(Response interim) throws IOException, ReflectiveOperationException {
        Object exchange = field(interim, "exchange").get(interim);
        Object codec = field(exchange, "codec").get(exchange);
        Object stream = field(codec, "stream").get(codec);
        Method readHeaders = exchange.getClass().getMethod("readResponseHeaders", boolean.class);
        Response response = interim;
        for (int skipped = 1; isInterim(response); skipped++) {
            if (skipped == MAX_SKIPPED) {
                throw new ProtocolException("more than " + MAX_SKIPPED + " interim responses");
            }
            awaitHeaders(stream);
            response = ((Response.Builder) readHeaders.invoke(exchange, false))
                    .request(interim.request())
                    .handshake(interim.handshake())
                    .sentRequestAtMillis(interim.sentRequestAtMillis())
                    .receivedResponseAtMillis(System.currentTimeMillis())
                    .build();
        }
        exchange.getClass().getMethod("responseHeadersEnd", Response.class).invoke(exchange, response);
        Method openBody = exchange.getClass().getMethod("openResponseBody", Response.class);
        return response.newBuilder()
                .body((ResponseBody) openBody.invoke(exchange, response))
                .build();
    }

    /**
     * Waits until the stream has headers to read, or has failed. OkHttp stores a final response without a body as
     * trailers, and would keep waiting, so this method moves them to the queue of headers.
     */
    @SuppressWarnings("unchecked") // The field is an ArrayDeque<Headers>.
    private static void awaitHeaders(Object stream) throws IOException, ReflectiveOperationException {
        Queue<Headers> queue = (Queue<Headers>) field(stream, "headersQueue").get(stream);
        Object source = field(stream, "source").get(stream);
        Field finished = field(source, "finished");
        Field trailers = field(source, "trailers");
        Field errorCode = field(stream, "errorCode");
        AsyncTimeout readTimeout = (AsyncTimeout) field(stream, "readTimeout").get(stream);
        boolean isTimedOut;
        synchronized (stream) {
            readTimeout.enter();
            try {
                while (queue.isEmpty() && !finished.getBoolean(source) && errorCode.get(stream) == null) {
                    stream.wait();
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the final response");
            } finally {
                isTimedOut = readTimeout.exit();
            }
            if (isTimedOut) {
                throw new SocketTimeoutException("timeout");
            }
            if (queue.isEmpty() && finished.getBoolean(source)) {
                if (!(trailers.get(source) instanceof Headers headers)) {
                    throw new ProtocolException("the stream ended without a final response");
                }
                queue.add(headers);
                trailers.set(source, null);
            }
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
