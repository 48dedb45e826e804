package dev.pinwheel.etcd.spi;

import java.nio.ByteBuffer;

/**
 * Receives the signals of one exchange, in this order: {@code onStart ( onHeaders onData* onTrailers? onComplete |
 * (onHeaders onData*)? onFailure )}.
 *
 * <p>Signals are delivered serially, and each happens-before the next. A listener must not block. If it throws from a
 * non-terminal signal, the exchange fails with {@link TransportException.Kind#LISTENER}.
 */
public interface ResponseListener {

    /**
     * Called first, on the thread that called {@link Transport#execute}.
     *
     * @param exchange requests data and cancels the exchange
     */
    void onStart(Exchange exchange);

    /**
     * Called when the status and headers arrive, even if no data has been requested. Never called for a 1xx response.
     */
    void onHeaders(ResponseHead head);

    /**
     * Called with the next chunk of the body, but only if it was requested with {@link Exchange#request}.
     *
     * @param chunk 1 to 65,536 bytes. The listener may keep and change them
     */
    void onData(ByteBuffer chunk);

    /** Called after the last chunk if the response has trailers. */
    default void onTrailers(Headers trailers) {}

    /** Called when the response is complete. This is a terminal signal. */
    void onComplete();

    /**
     * Called when the exchange fails or is cancelled. This is a terminal signal.
     *
     * @param failure what happened, and whether the server may have received the request
     */
    void onFailure(TransportException failure);
}
