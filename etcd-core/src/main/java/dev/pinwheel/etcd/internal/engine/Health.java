package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.protocol.Request;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** What calls and streams tell the health checks of their engine, and what they ask them. All parts are thread-safe. */
public interface Health {

    /** The use of an endpoint or a connection by one call or stream. */
    @FunctionalInterface
    interface Use {
        /** A use that has ended. */
        Use ENDED = () -> {};

        /** Ends the use. May be called more than once. */
        void end();

        /** Returns a use that ends both. */
        default Use and(Use other) {
            return () -> {
                end();
                other.end();
            };
        }
    }

    /** Finds endpoints that have stopped or are cut off from the cluster (F13). */
    interface Monitor {
        /**
         * A call has waited for some time, and is still waiting.
         *
         * @param whenSuspect runs when the endpoint has become suspect
         */
        Use callWaits(URI endpoint, Runnable whenSuspect);

        /**
         * A stream has opened.
         *
         * @param whenSuspect runs when the endpoint has become suspect and another is known to be healthy
         */
        Use streamOpened(URI endpoint, Runnable whenSuspect);

        /** The ring has other targets, so open streams may have somewhere to go now. */
        void targetsChanged();

        /** A part of a response has arrived from the endpoint. */
        void responded(URI endpoint);

        /** A member has answered a call. Calls also lead to probes of suspects, so that these are used again. */
        void answered(URI endpoint, CallKind kind);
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

    /** Knows which cluster the client belongs to, and which targets belong to another one (C10). */
    interface Membership {
        /** Asks the targets for their cluster. The future ends when calls may begin. */
        CompletableFuture<Boolean> askTargets();

        /** Returns why a response must not be used; empty if it may. */
        Optional<String> check(URI target, Origin origin);

        /** Returns why a target gets no calls; empty if it does. */
        Optional<String> exclusionReason(URI target);

        /** Whether the target has to belong to the client's cluster. */
        boolean isChecked(URI target);

        /** Returns the raft term of the last response; 0 if there was none. */
        long term();

        /** Asks a target for its raft term. The result is 0 if it has not told, or belongs to another cluster. */
        void askTerm(URI target, Request probe, Duration timeout, LongConsumer then);

        /** Adds an action that runs before the client uses another cluster. */
        void onNewCluster(Runnable action);

        /** Lets the next response name the cluster. */
        void reset();
    }
}
