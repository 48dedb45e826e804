package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.protocol.Request;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What calls and streams tell the health checks of their engine, and what they ask them. All parts are thread-safe. */
public interface Health {

    /** The use of an endpoint or a connection by one call or stream. */
    @FunctionalInterface
    interface Use {
        /** A use that has ended. */
        Use ENDED = () -> {};

        /** Ends the use. May be called more than once. */
        void end();
    }

    /** What waits for a connection. */
    enum Waiting {
        CALL,
        /** A call that also needs the member's raft term (F20). */
        WRITE,
        LOGIN,
        /** A request for this very target, which can only take another connection. */
        OTHER,
        STREAM,
        /** A stream over HTTP/1.1. A probe takes another socket, and so says nothing about this one. */
        POLL,
        /** Stands for recent reads that the member has answered from its own copy, as it does if it is cut off. */
        LOCAL_READ;

        /** Whether a response is overdue. */
        public boolean isRequest() {
            return this != STREAM && this != POLL && this != LOCAL_READ;
        }
    }

    /** Why it may be better not to wait any longer. */
    enum Finding {
        /** Another target has answered a probe in half the time. Only a call in a hurry leaves for that. */
        SLOWER,
        /** The member has stopped, while another one responds. */
        OTHER_RESPONDS,
        /** The member has stopped or is cut off, while another one reaches a quorum. */
        OTHER_IS_HEALTHY,
        /** The connection is silent, while a new one responds. */
        DEAD_CONNECTION
    }

    /** Finds members that have stopped or are cut off from the cluster, and connections that are dead (F13, F19). */
    interface Monitor {
        /**
         * Checks a connection until the use ends. Only the timer's thread reports requests.
         *
         * @param step the time for each step of the check, for a call in a hurry; otherwise zero
         * @param then gets a finding again and again while it is true
         */
        Use waits(Connection connection, Waiting what, Duration step, Consumer<Finding> then);

        /** A request has ended without a response. Calls with short deadlines never wait long enough for a check. */
        void unanswered(Connection connection);

        /** A member has answered a call. Calls also lead to probes of suspects, so that these are used again. */
        void answered(Connection connection, CallKind kind, long now);
    }

    /** Finds out when the cluster stops serving the client, and when it is back (O3). */
    interface Outages {
        /** Notes a failed attempt of a call or a stream. */
        void failed(URI endpoint, String reason);

        /** Notes a response of etcd. */
        void answered(Request request);

        /** Returns how long the reported outage has lasted; empty if there is none. */
        Optional<Duration> current();
    }

    /** Knows which targets belong to another cluster than that of the {@link ClusterIdentity} (C10). */
    interface Membership {
        /** Asks the targets for their cluster. The future ends when calls may begin. */
        CompletableFuture<Boolean> askTargets();

        /** Returns why a response must not be used; empty if it may. */
        Optional<String> check(URI target, Origin origin);

        /** Returns why a target gets no calls; empty if it does. */
        Optional<String> exclusionReason(URI target);

        /** Whether the target has to belong to the client's cluster. */
        boolean isChecked(URI target);
    }
}
