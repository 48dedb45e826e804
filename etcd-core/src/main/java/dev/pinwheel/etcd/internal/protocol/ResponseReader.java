package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.EtcdException;

/** Converts a response into the result of a call. Thread-safe. */
@FunctionalInterface
public interface ResponseReader<T> {

    /**
     * Reads the response to a request.
     *
     * @throws EtcdException if etcd has rejected the request
     * @throws UnreadableResponseException if the response is not one that etcd sends (E7)
     */
    T read(Request request, Response answer) throws UnreadableResponseException;
}
