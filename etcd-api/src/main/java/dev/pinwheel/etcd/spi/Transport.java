package dev.pinwheel.etcd.spi;

/**
 * Sends HTTP requests through one HTTP stack. Created by a {@link TransportFactory}. Thread-safe.
 *
 * <p>Each call sends at most one request, and ends with exactly one terminal signal.
 */
public interface Transport extends AutoCloseable {

    /**
     * Starts an exchange. Returns without waiting for the network, for DNS or for a free connection.
     *
     * <p>Signals {@link ResponseListener#onStart} on the calling thread before it returns. All later events, including
     * failures, are signalled to the listener.
     *
     * @param request sent with its path, query and body unchanged
     * @throws NullPointerException if an argument is null. This method throws nothing else
     */
    void execute(HttpRequest request, ResponseListener listener);

    /**
     * Runs an exchange on the calling thread, and returns after its terminal signal. Only for transports that declare
     * {@link Capability#CALLER_RUNS}.
     *
     * <p>All signals come on the calling thread. The exchange ends within a second if another thread calls
     * {@link Exchange#cancel}, or if the calling thread is interrupted.
     *
     * @throws UnsupportedOperationException unless the transport overrides this method
     */
    default void executeOnCaller(HttpRequest request, ResponseListener listener) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement executeOnCaller. Implement"
                + " it, delegate it to the wrapped transport, or remove " + Capability.CALLER_RUNS
                + " from the factory's capabilities");
    }

    /**
     * Returns whether the transport runs application code, such as an interceptor, that may read the caller's
     * thread-locals. If so, the client batches gets only for a joined view, because a batch has many callers. If not,
     * it may also use {@link #execute} for a blocking call. The default is true, so a wrapper that doesn't need the
     * caller's thread should delegate this method.
     */
    default boolean runsApplicationCode() {
        return true;
    }

    /**
     * Ends every exchange with {@link TransportException.Kind#CLOSED} and closes every socket within a second. Ends the
     * transport's threads within five seconds.
     *
     * <p>May be called inside a callback, and more than once. A later {@link #execute} signals {@code onStart}, and
     * then {@code onFailure} with the kind CLOSED.
     */
    @Override
    void close();
}
