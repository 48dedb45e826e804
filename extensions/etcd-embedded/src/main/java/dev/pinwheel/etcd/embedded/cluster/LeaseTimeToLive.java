package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;

/**
 * The state of a lease.
 *
 * @param ttl the remaining seconds; -1 if the lease does not exist
 * @param grantedTtl 0 if the lease does not exist
 * @param keys the attached keys, if the client wants them
 */
public record LeaseTimeToLive(long id, long ttl, long grantedTtl, List<Bytes> keys) {}
