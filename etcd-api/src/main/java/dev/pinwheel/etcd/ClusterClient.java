package dev.pinwheel.etcd;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * The methods that the clients of all API versions share: the endpoints of a cluster, and their health.
 *
 * <p>Clients are thread-safe. Create one per cluster, share it, and close it when the application ends.
 */
public interface ClusterClient extends AutoCloseable {

    /** Returns the endpoints in the order in which the next call tries them. */
    List<URI> endpoints();

    /**
     * Replaces the endpoints. A call, watch or lease that starts after this method returns does not use a removed
     * endpoint, unless a later {@link #sync} finds it in the member list. Calls in flight may continue with the old
     * endpoints, and open watches may still deliver events from them until they reconnect.
     *
     * <p>The new endpoints also replace the builder's as the fallback after a sync. A sync that is in flight changes
     * nothing, and the client stops reading SRV records.
     *
     * <p>Setting the same endpoints again does not change their order. But a client with
     * {@link ClientBuilder#keepEndpointOrder} always takes the given order, and begins with the first endpoint that is
     * not suspect.
     *
     * <p>After you have switched a proxy to another cluster, call this method, even if the endpoints are the same.
     * Otherwise the calls of a v3 client fail as long as one of its connections still reaches the old cluster.
     *
     * @throws IllegalArgumentException if there is no endpoint, or one of them is not usable; then nothing changes
     * @throws IllegalStateException if the client is closed
     */
    void setEndpoints(String... endpoints);

    /**
     * Replaces the endpoints with the client URLs of the cluster's current members, and returns them.
     *
     * <p>The client skips members that have not started, and reports each to the {@link ClientListener}. It keeps the
     * old endpoints until one of the new ones has responded. The endpoints that you set last, in the builder or with
     * {@link #setEndpoints}, remain the fallback if all members fail.
     *
     * <p>Concurrent calls share one sync. If you call {@code setEndpoints} during a sync, that sync leaves the
     * endpoints unchanged, and the next call starts a new one.
     *
     * @throws NoLeaderException if {@link EndpointSelection#LEADER} was asked for and no leader is known
     * @throws InvalidResponseException if the member list has no usable URL, or no new endpoint responds
     * @throws EtcdException if the member list cannot be read; then nothing changes
     * @throws IllegalStateException if the client is closed
     */
    List<URI> sync();

    /**
     * Syncs now, and then again and again until the result or the client is closed. Returns at once.
     *
     * <p>A failed sync is reported to the {@link ClientListener} and does not end the repetition.
     *
     * @param interval from the end of one sync to the start of the next, with a random tenth more or less
     * @throws IllegalArgumentException if the interval is not positive
     * @throws IllegalStateException if the client is closed
     */
    AutoSync autoSync(Duration interval);

    /**
     * Asks every endpoint for its health. An endpoint that does not respond is part of the result, not an exception:
     * the result comes shortly before the deadline passes. So a probe that has to answer within a second calls
     * {@code withDeadline(Duration.ofSeconds(1)).health()}.
     *
     * @throws EtcdException if the thread is interrupted, or the client is closed meanwhile
     * @throws IllegalStateException if the client is closed
     */
    ClusterHealth health();

    /**
     * Asks one endpoint for its health. It need not be one of this client's endpoints.
     *
     * @throws IllegalArgumentException if the endpoint is not usable
     * @throws EtcdException as for {@link #health()}
     * @throws IllegalStateException if the client is closed
     */
    EndpointHealth health(URI endpoint);

    /**
     * Waits until a quorum of the members answers, for example while the cluster starts together with the application.
     *
     * <pre>{@code
     * etcd.awaitAvailable(Duration.ofMinutes(2));
     * }</pre>
     *
     * <p>The client tries all endpoints again and again, with pauses of up to a second. It ignores alarms:
     * {@link #health()} shows those. A v3 client also logs in. A v2 client does not check its password here.
     *
     * @throws DeadlineExceededException if the time passes first; the message has the last failure
     * @throws RefusedException immediately, if etcd rejects a v3 client's password
     * @throws CallCancelledException if the thread is interrupted, or the client is closed during a request
     * @throws IllegalArgumentException if the time is not positive
     * @throws IllegalStateException if the client is closed
     */
    default void awaitAvailable(Duration atMost) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement awaitAvailable(); if it wraps a client, pass the call on");
    }

    /**
     * Adds a listener to the running client, as {@link ClientBuilder#listener} does to a new one. It receives the
     * events of all views from now on. During an outage it first gets {@link ClientListener#unavailable}; no other
     * event is repeated.
     *
     * @throws IllegalStateException if the client is closed
     */
    default void addListener(ClientListener listener) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement addListener(); if it wraps a client, pass the call on");
    }

    /**
     * Removes a listener, however often it was added, and drops the events that wait for it. Does not wait for a call
     * of it that has begun. Does nothing if the client does not have the listener.
     */
    default void removeListener(ClientListener listener) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement removeListener(); if it wraps a client, pass the call on");
    }

    /** Returns the state of the client now. Sends no request, and also works after {@link #close()}. */
    default ClientStats clientStats() {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement clientStats(); if it wraps a client, pass the call on");
    }

    /**
     * Cancels all calls and watches, and releases every connection and thread. Closing twice does nothing. Closing a
     * view, such as that of {@code withDeadline}, does nothing either.
     */
    @Override
    void close();
}
