/**
 * Determines which targets work, which cluster they belong to, and whether the cluster is available. A <i>target</i> is
 * an endpoint or one of its IP addresses, and a <i>probe</i> is a small request that checks a target's health or
 * identity.
 *
 * <p>Start at {@link HealthChecks}, which bundles the three parts below. The engine uses them only through the
 * interfaces in {@link dev.pinwheel.etcd.internal.engine.Health}, and all three send their requests through
 * {@link Probes}. A v3 client has one engine for calls and one for streams. Each has its own checks, which are paired
 * so that they can share findings.
 *
 * <h2>Unresponsive members (F13, F14, F19)</h2>
 *
 * <p>A hung or partitioned member can keep its connections open. Waiting calls and streams therefore register with the
 * {@link EndpointMonitor}, which runs a {@link ConnectionCheck} for each connection. When a connection goes quiet, the
 * check probes it through {@link ConnectionProbes}. If that probe is overdue, the check also probes the other targets
 * and any replacement connection. If one of them passes while the original stays silent, the check tells its
 * {@link Waiters} to move. The decisions and their timing are in
 * {@link dev.pinwheel.etcd.internal.failover.FailoverPolicy}; this package carries them out.
 *
 * <h2>Cluster identity (C10, v3 only)</h2>
 *
 * <p>An address can lead to the wrong cluster, for example after a member restarts without its data. With three or more
 * servers, {@link FirstProbes} asks each target for its cluster ID before the first call, and {@link Votes} picks the
 * winner. {@link ForeignMembers} then checks the ID in each response, and excludes targets that report a different one.
 * {@link ClusterProbes} keeps probing until those targets rejoin, or until it is clear that their cluster has replaced
 * the client's.
 *
 * <h2>Outages (O3)</h2>
 *
 * <p>{@link Availability} treats a failed attempt as the start of a possible outage. If nothing proves a quorum within
 * 5 s, it probes all targets. It reports a confirmed outage, and later the recovery, to the log and the listeners.
 *
 * <h2>Threading</h2>
 *
 * <p>Calls and streams report from any thread. Probe results are handed to the client's timer thread, which runs the
 * checks, so code in this package must not block.
 */
@NullMarked
package dev.pinwheel.etcd.internal.health;

import org.jspecify.annotations.NullMarked;
