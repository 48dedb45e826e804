package dev.pinwheel.etcd.v2.stats;

import dev.pinwheel.etcd.CheckReturnValue;
import java.net.URI;

/**
 * Reads server statistics. Each member has its own; use {@link #at} to query a specific member.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException} if no endpoint can serve the call in time.
 * Thread-safe.
 */
public interface StatsApi {

    /** Returns the responding member's state and traffic. */
    SelfStats self();

    /**
     * Returns the leader's statistics about its followers. Tries the endpoints until one is the leader.
     *
     * @throws dev.pinwheel.etcd.ClusterException if no endpoint is the leader
     */
    LeaderStats leader();

    /** Returns the operation counts of the responding member's store. */
    StoreStats store();

    /**
     * Returns a view that queries only this endpoint, which does not have to be one of the client's endpoints.
     *
     * @throws IllegalArgumentException if the endpoint is invalid
     */
    @CheckReturnValue
    StatsApi at(URI endpoint);
}
