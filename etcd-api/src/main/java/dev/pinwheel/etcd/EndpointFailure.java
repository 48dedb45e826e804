package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.TransportException;
import java.io.Serializable;
import java.net.URI;

/** Why one endpoint could not serve a call. Listed in a {@link ClusterException}. */
public sealed interface EndpointFailure extends Serializable {

    /** Returns the endpoint as it was configured, even if it redirected the client elsewhere. */
    URI endpoint();

    /** Returns what happened, in one line without the endpoint. */
    String description();

    /** Returns whether a write may have been applied in spite of this failure. */
    Outcome outcome();

    /**
     * The server cannot have received the whole request, so any call is safe to retry elsewhere.
     *
     * @param error what the transport reported
     */
    record NotSent(URI endpoint, String description, TransportException error) implements EndpointFailure {
        public NotSent {
            requireNonNull(endpoint, "endpoint");
            requireNonNull(description, "description");
            requireNonNull(error, "error");
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }

    /**
     * The server may have received the request, but no complete response arrived. A write may have been applied.
     *
     * @param error what the transport reported; its kind is CANCELLED if the client itself stopped waiting
     */
    record Interrupted(URI endpoint, String description, TransportException error) implements EndpointFailure {
        public Interrupted {
            requireNonNull(endpoint, "endpoint");
            requireNonNull(description, "description");
            requireNonNull(error, "error");
        }

        @Override
        public Outcome outcome() {
            return Outcome.UNKNOWN;
        }
    }

    /**
     * The server responded that it has not processed the request, for example because it knows no leader. Another
     * endpoint may serve it.
     */
    record NotProcessed(URI endpoint, String description) implements EndpointFailure {
        public NotProcessed {
            requireNonNull(endpoint, "endpoint");
            requireNonNull(description, "description");
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }

    /**
     * The server responded that it cannot serve the request. A write may have been applied, or may still be applied.
     *
     * @param status the HTTP status
     */
    record ServerFailure(URI endpoint, String description, int status) implements EndpointFailure {
        public ServerFailure {
            requireNonNull(endpoint, "endpoint");
            requireNonNull(description, "description");
        }

        @Override
        public Outcome outcome() {
            return Outcome.UNKNOWN;
        }
    }

    /** The response did not come from etcd, but for example from a proxy. A write may have been applied. */
    record Invalid(URI endpoint, String description) implements EndpointFailure {
        public Invalid {
            requireNonNull(endpoint, "endpoint");
            requireNonNull(description, "description");
        }

        @Override
        public Outcome outcome() {
            return Outcome.UNKNOWN;
        }
    }

    /** The member responded with an older state than this client had already read or written. */
    record Lagging(URI endpoint, String description) implements EndpointFailure {
        public Lagging {
            requireNonNull(endpoint, "endpoint");
            requireNonNull(description, "description");
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }
}
