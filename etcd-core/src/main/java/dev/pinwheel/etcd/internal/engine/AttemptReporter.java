package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.explain.ClientCertificates;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.ConnectionStats;
import dev.pinwheel.etcd.internal.failover.FailoverPolicy;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.protocol.Evidence;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.net.URI;
import java.util.Optional;

/**
 * Tells the rest of the client what an {@link Attempt} has shown about its connection, its member and the cluster.
 * {@link CallReporter} tells the application.
 */
record AttemptReporter(CallContext context, Connection connection, Request request, AttemptTimeout timeout) {

    void onStarted() {
        countUpload(1);
    }

    void onEnded() {
        countUpload(-1);
    }

    private void countUpload(long sign) {
        if (request.callBytes() > AttemptTimeout.LARGE_REQUEST) {
            connection.stats().uploads(sign * request.callBytes());
        }
    }

    void onHeaders(URI asked) {
        if (context.isColdStart()) {
            Settings.Security security = context.settings().security();
            new ClientCertificates(asked, security.serverName(), security.tls()).markAccepted();
        }
        context.shared().coldStart().end();
    }

    /**
     * Records that response headers or body data have arrived. After a redirect, the response says nothing about the
     * configured endpoint, so the connection's stats stay as they are.
     */
    void onProgress(long now, Evidence evidence, boolean isFollowUp) {
        context.shared().clusterActivity().arrived(now);
        if (isFollowUp) {
            return;
        }
        ConnectionStats stats = connection.stats();
        stats.of(Probe.LIVENESS).arrived(now);
        if (evidence == Evidence.QUORUM) {
            stats.of(Probe.QUORUM).arrived(now);
            context.shared().clusterActivity().served(now);
        } else if (evidence == Evidence.LEADER) {
            stats.of(Probe.QUORUM).arrivedWithoutProof(now, context.settings().probes());
            context.shared().clusterActivity().served(now);
        } else if (evidence == Evidence.LOCAL_DATA) {
            stats.localDataArrived(now);
        }
    }

    /**
     * Records which cluster has answered. Returns a reason to reject the response if the call needs one from the
     * client's cluster, but this is another (C10).
     *
     * <p>If the call is addressed to a specific member, its login accepts a response from any cluster, because the
     * client may need that token for the probes that ask the member for its cluster ID.
     */
    Optional<String> onOrigin(Origin origin) {
        if (connection.isLane()) {
            return onOriginOfLane(origin);
        }
        if (context.shared().clusterIdentity().isForgotten(origin) && !connection.isCurrent()) {
            // Accept the response without adopting its cluster ID. The user has set new endpoints, but this replaced
            // connection still reaches the previous cluster, whereas new connections may reach a different one.
            return Optional.empty();
        }
        Purpose purpose = context.purpose();
        boolean isChecked = purpose.needsOwnCluster() || purpose.isLogin();
        Optional<String> exclusionReason =
                isChecked ? context.health().membership().check(connection.target(), origin) : Optional.empty();
        return purpose.needsOwnCluster() ? exclusionReason : Optional.empty();
    }

    /** Gives up a lane that has reached another cluster. The client neither adopts that ID nor blames the target. */
    private Optional<String> onOriginOfLane(Origin origin) {
        ClusterIdentity identity = context.shared().clusterIdentity();
        ClusterIdentity.Known known = identity.known();
        if (origin.cluster() == 0 || (origin.cluster() == known.id() && identity.accepts(origin, known))) {
            return Optional.empty();
        }
        context.connections().replace(connection);
        return Optional.of("an extra connection for a download reached cluster " + Long.toHexString(origin.cluster()));
    }

    void onResponse(Evidence evidence, boolean hadToken) {
        context.shared().clusterActivity().answeredByEtcd();
        if (hadToken && context.protocol().needsQuorum(request)) {
            context.shared().authorization().answered(timeout.progressedAt());
        }
        if (context.purpose().isForCluster()) {
            connection.stats().callAnswered(timeout.probe(), timeout.startedAt(), timeout.progressedAt());
        }
        reportToMonitor(evidence);
    }

    void onTokenRefused(Evidence evidence) {
        context.shared().clusterActivity().answeredByEtcd();
        reportToMonitor(evidence);
    }

    private void reportToMonitor(Evidence evidence) {
        if (context.purpose().isForCluster() && !connection.isLane()) {
            CallKind servedAs = evidence == Evidence.LOCAL_DATA ? CallKind.LOCAL_READ : request.kind();
            context.health().monitor().answered(connection, servedAs, timeout.progressedAt());
        }
    }

    /**
     * Records that the member has refused to process the request. Replaces the connection if the member has turned away
     * all requests for a second or more.
     *
     * <p>The endpoint may be a load balancer, so a new connection may reach a healthy member. If all other endpoints
     * are down, that is the only way to reach one (F19.2).
     */
    void onRefusal() {
        ConnectionStats stats = connection.stats();
        if (FailoverPolicy.needsNewConnection(stats.refused(timeout.progressedAt()), stats.of(Probe.QUORUM))) {
            context.connections().replace(connection);
        }
    }

    /** Records that the exchange was cancelled before any response arrived. */
    void onAbandoned(boolean wasSent) {
        if (!context.purpose().isMonitorProbe() && !connection.isLane()) {
            context.health().monitor().unanswered(connection, timeout.probe());
            if (request.kind().isWrite() && wasSent) {
                context.health().monitor().writeAbandoned(connection);
            }
        }
    }

    /** Tells the {@link Overload} how long this attempt has waited for its response. */
    void onResponseTime() {
        if (context.purpose().isForCluster()) {
            context.shared().overload().answered(timeout.startedAt(), timeout.progressedAt());
        }
    }

    /**
     * Tells the {@link Overload} that the call's deadline has passed during this attempt.
     *
     * @param callStartedAt when the call started its first attempt, after any wait in a queue
     */
    void onMissedDeadline(long callStartedAt) {
        Overload overload = context.shared().overload();
        Deadline deadline = context.deadline().orElseThrow();
        overload.missed(deadline, callStartedAt);
        if (context.purpose().isForCluster() && !timeout.isStalled()) {
            overload.recordTimeout(deadline);
        }
    }
}
