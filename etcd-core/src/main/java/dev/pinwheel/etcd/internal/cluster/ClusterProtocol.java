package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.MemberAddress;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import java.util.List;
import java.util.Optional;

/** Extends {@link Protocol} with the calls needed for endpoint syncs and health checks. Thread-safe. */
public interface ClusterProtocol extends Protocol {
    /** Returns the call that lists the cluster's members. */
    ApiCall<List<MemberAddress>> members();

    /** Returns the call that finds the id of the leader; empty if there is none. */
    ApiCall<String> leaderId();

    /** Whether a server failed to answer {@link #leaderId} because it knows no leader. */
    boolean isWithoutLeader(EndpointFailure failure);

    /** Returns the steps that list a member's alarms, or empty if this API's health check already covers alarms. */
    default Optional<? extends Steps<List<String>>> alarms() {
        return Optional.empty();
    }
}
