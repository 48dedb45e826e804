package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

import java.net.URI;

/**
 * The health of one endpoint.
 *
 * @param endpoint the endpoint, as it was configured
 * @param status whether reads and writes work there
 * @param description a one-line summary of the server's response, or of why there was none
 */
public record EndpointHealth(URI endpoint, Status status, String description) {

    /** Whether reads and writes work at an endpoint. */
    public enum Status {
        /** The member responds, and is part of a working cluster. */
        HEALTHY,
        /**
         * The member has no leader or quorum, or the cluster has an alarm. Without a quorum, only non-quorum
         * (serializable) reads work, and they may be stale. If the database has reached its quota, reads and deletes
         * work, but other writes fail. A corruption alarm also blocks deletes.
         */
        UNHEALTHY,
        /** The endpoint does not respond, or its response is not from etcd. */
        UNREACHABLE
    }

    public EndpointHealth {
        requireNonNull(endpoint, "endpoint");
        requireNonNull(status, "status");
        requireNonNull(description, "description");
    }

    /** Returns whether reads and writes work there. */
    public boolean isHealthy() {
        return status == Status.HEALTHY;
    }
}
