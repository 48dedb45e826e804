/**
 * The v3 API of a member. For each gRPC call, {@code V3Api} finds the method of a service. {@code CallListener} passes
 * the client's messages to it, after {@code FaultyCall} has applied the faults of tests. The services for keys, leases,
 * locks and elections execute requests by {@code GuardedStore}, which checks permissions and alarms.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3;

import org.jspecify.annotations.NullMarked;
