package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.MemberAddress;
import dev.pinwheel.etcd.internal.cluster.Cluster;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v3.admin.Maintenance;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The blocking API for maintenance. */
public record BlockingMaintenance(Calls calls, Cluster cluster) implements Maintenance {

    @Override
    public Status status(URI endpoint) {
        return callAt(endpoint, calls, V3Names.MAINTENANCE_STATUS, MaintenanceOperations.status(endpoint));
    }

    @Override
    public KvHash hashKv(URI endpoint, long revision) {
        return callAt(
                endpoint,
                calls.forLongOperations(),
                V3Names.MAINTENANCE_HASH_KV,
                MaintenanceOperations.hashKv(endpoint, revision));
    }

    @Override
    public List<Alarm> alarms() {
        return GrpcCalls.observe(calls, MaintenanceOperations.alarms());
    }

    @Override
    public void disarm(Alarm alarm) {
        GrpcCalls.observe(calls, MaintenanceOperations.disarm(alarm));
    }

    @Override
    public void compact(long revision) {
        calls.forLongOperations().observe(V3Names.MAINTENANCE_COMPACT, MaintenanceOperations.compact(revision));
    }

    @Override
    public void defragment(URI endpoint) {
        callAt(
                endpoint,
                calls.forLongOperations(),
                V3Names.MAINTENANCE_DEFRAGMENT,
                MaintenanceOperations.defragment(endpoint));
    }

    @Override
    public void snapshot(Path file) {
        snapshot(file, progress -> {});
    }

    @Override
    public void snapshot(Path file, Consumer<SnapshotProgress> listener) {
        calls.observeAction(
                V3Names.MAINTENANCE_SNAPSHOT,
                "the snapshot",
                on -> save(new SnapshotDownload(on.forLongOperations(), listener), file));
    }

    private static void save(SnapshotDownload download, Path file) {
        try (PartialFile partial = PartialFile.of(file)) {
            download.writeTo(partial);
            partial.complete();
        }
    }

    private <T> T callAt(URI endpoint, Calls view, String name, ApiCall<T> call) {
        return view.observe(name, call.request(), on -> at(endpoint, on.asOne()).await(call));
    }

    /** Calls on one endpoint, with credentials only if it belongs to the cluster (F10). */
    private Calls at(URI endpoint, Calls together) {
        URI normal = Endpoints.parse(endpoint);
        return together.trusts(normal) || isMember(normal, together)
                ? together.atMembers(List.of(normal))
                : together.at(normal);
    }

    private boolean isMember(URI endpoint, Calls together) {
        List<MemberAddress> members = together.await(MembersOperations.listLocally()).stream()
                .map(member -> new MemberAddress(member.id(), member.name(), member.clientUrls()))
                .toList();
        return cluster.endpointsOf(members).contains(endpoint);
    }
}
