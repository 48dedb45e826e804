package dev.pinwheel.etcd;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * Receives events that no caller would otherwise learn of, for metrics and alerts. Every method does nothing by
 * default.
 *
 * <p>The client calls the methods one after the other on {@link ClientBuilder#callbackExecutor}, so they may block and
 * may use the client. If they are slower than the events, the client drops events and logs a warning. It also logs
 * exceptions that they throw.
 *
 * <p>The client logs the same events under the name {@code dev.pinwheel.etcd}: failed attempts at level DEBUG, changes
 * of the endpoints' state and recoveries at level INFO, and outages and losses at level WARNING.
 */
public interface ClientListener {

    /**
     * Called once when no endpoint has served this client's requests for five seconds: the members do not respond, or
     * have no quorum. A client that sends nothing does not notice an outage. During one, it probes the endpoints every
     * few seconds.
     *
     * @param since how long requests have failed
     * @param reason the last failure of each endpoint, in one line for people
     */
    default void unavailable(Duration since, String reason) {}

    /**
     * Called once when the cluster works again after {@link #unavailable}.
     *
     * @param after how long the outage has lasted
     */
    default void available(Duration after) {}

    /** Called when a lease that the client kept alive has ended without being closed. Its keys are gone. */
    default void leaseLost(long id, Duration ttl, String reason) {}

    /**
     * Called when a registration has lost its key: its lease has ended, or the key was deleted, has an older value, or
     * was written by another process. The reason says when the client writes it again.
     */
    default void registrationLost(String key, String reason) {}

    /** Called when the client has written a key again after {@link #registrationLost}. */
    default void registrationRestored(String key) {}

    /**
     * Called when a lock, a leadership or an exclusive key has ended without being closed. Another process may hold it
     * now.
     *
     * <p>The client calls this for every loss. The log can show fewer, because a session logs at most ten lines a
     * minute about its keys, and further ones only at DEBUG.
     */
    default void lockLost(String name, String reason) {}

    /**
     * Called when a watch or a mirror may have missed changes, whether it goes on or not.
     *
     * <p>A mirror also reports {@link GapReason#HISTORY_CLEARED} if it has loaded its range again because its watch was
     * silent. The log says which of the two causes it was.
     *
     * @param range the watched keys, in words for people
     */
    default void watchGap(String range, GapReason reason) {}

    /**
     * Called when a mirror has ended without being closed, for example because the user may no longer read its range.
     * Its methods throw the reason, and it no longer calls its listeners.
     *
     * @param range the mirrored keys, in words for people
     */
    default void mirrorEnded(String range, RuntimeException reason) {}

    /**
     * Called when an attempt has failed. The call may continue at another endpoint.
     *
     * <p>This includes members that refuse connections, and the long polls of watches.
     *
     * @param event the endpoint that was tried; the duration is that of the attempt
     */
    default void attemptFailed(EndpointEvent event) {}

    /**
     * Called when an endpoint has answered a call after at least one other had failed. Later calls start there.
     *
     * @param event the endpoint that answered; the duration is that of the call with all attempts, and the reason names
     *     the endpoints that failed
     */
    default void failedOver(EndpointEvent event) {}

    /**
     * Called when an endpoint does not respond, or is cut off from the cluster. The client tries it last until it
     * recovers.
     *
     * @param event the suspect; the duration is how long the client waited for a response
     */
    default void endpointSuspected(EndpointEvent event) {
        endpointSuspected(event.endpoint(), event.reason());
    }

    /**
     * Called by {@link #endpointSuspected(EndpointEvent)}, unless you override that.
     *
     * @deprecated Override {@link #endpointSuspected(EndpointEvent)}.
     */
    @Deprecated
    default void endpointSuspected(URI endpoint, String reason) {}

    /**
     * Called when a suspect has responded. The client no longer tries it last.
     *
     * @param event the endpoint; the duration is how long it was suspect
     */
    default void endpointRecovered(EndpointEvent event) {
        endpointTrusted(event.endpoint());
    }

    /**
     * Called by {@link #endpointRecovered}, unless you override that.
     *
     * @deprecated Override {@link #endpointRecovered}.
     */
    @Deprecated
    default void endpointTrusted(URI endpoint) {}

    /**
     * Called when a sync or {@link ClusterClient#setEndpoints} has changed the endpoints.
     *
     * @param endpoints all endpoints, in the order in which the next call tries them
     */
    default void endpointsChanged(List<URI> endpoints) {}

    /**
     * Called when a sync of {@link ClusterClient#autoSync} has failed. The endpoints stay as they are, and the next
     * sync follows after the usual interval.
     */
    default void syncFailed(RuntimeException failure) {}

    /** Called when a sync has left out a member. */
    default void memberSkipped(MemberAddress member, String reason) {}

    /**
     * Called when the application has lost a resource of the v3 API, such as a watcher, without closing it. The client
     * closes a watcher or a mirror. A lease, a registration, a session or a lock stays until the client is closed. A
     * resource with an action or a listener is in use, and is not reported.
     *
     * @param what the resource
     * @param openedHere its stack trace shows where the resource was opened
     */
    default void notClosed(String what, Throwable openedHere) {}

    /** Called when one of the application's callbacks has thrown an exception. The client will go on calling it. */
    default void callbackFailed(Throwable failure) {}
}
