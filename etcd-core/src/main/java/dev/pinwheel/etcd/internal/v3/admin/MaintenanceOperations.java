package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.KvRequests;
import dev.pinwheel.etcd.internal.v3.wire.KvResponses;
import dev.pinwheel.etcd.internal.v3.wire.MaintenanceMessages;
import dev.pinwheel.etcd.v3.admin.Maintenance.Alarm;
import dev.pinwheel.etcd.v3.admin.Maintenance.KvHash;
import dev.pinwheel.etcd.v3.admin.Maintenance.Status;
import java.net.URI;
import java.util.List;

/** Calls on the store and on single members. Each is a value. */
final class MaintenanceOperations {
    private MaintenanceOperations() {}

    static ApiCall<Status> status(URI endpoint) {
        return GrpcCalls.of(
                V3Names.MAINTENANCE_STATUS,
                MaintenanceMessages.empty(),
                CallKind.LOCAL_READ,
                "the status of " + endpoint,
                MaintenanceMessages::status);
    }

    static ApiCall<KvHash> hashKv(URI endpoint, long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException(
                    "revision is " + revision + "; give that of a status, or 0 for the latest of the member");
        }
        return GrpcCalls.of(
                V3Names.MAINTENANCE_HASH_KV,
                MaintenanceMessages.hashKv(revision),
                CallKind.LOCAL_READ,
                "the hash of " + endpoint,
                message -> MaintenanceMessages.hashKv(revision, message));
    }

    static ApiCall<List<Alarm>> alarms() {
        return GrpcCalls.of(
                V3Names.MAINTENANCE_ALARM,
                MaintenanceMessages.empty(),
                CallKind.READ,
                "list alarms",
                MaintenanceMessages::alarms);
    }

    static ApiCall<byte[]> disarm(Alarm alarm) {
        return GrpcCalls.of(
                V3Names.MAINTENANCE_ALARM,
                MaintenanceMessages.disarm(Arguments.memberId(alarm.memberId()), alarm.type()),
                CallKind.REPEATABLE_WRITE,
                "disarm " + alarm,
                response -> response);
    }

    /** May be repeated: if the history is compacted then, the first attempt was applied. */
    static ApiCall<Boolean> compact(long revision) {
        if (revision < 1) {
            throw new IllegalArgumentException(
                    "revision is " + revision + "; give the first revision to keep, such as that of a result's header");
        }
        ApiCall<Boolean> compact = GrpcCalls.of(
                V3Names.KV_COMPACT,
                KvRequests.compact(revision, true),
                CallKind.REPEATABLE_WRITE,
                "compact up to revision " + revision,
                message -> KvResponses.compact(message).revision() > 0);
        return new ApiCall<>(compact.request(), (request, response) -> {
            try {
                return compact.reader().read(request, response);
            } catch (RefusedException refused) {
                if (response.isRepeated() && refused.reason() == Reason.COMPACTED) {
                    return true;
                }
                throw refused;
            }
        });
    }

    static ApiCall<byte[]> defragment(URI endpoint) {
        return GrpcCalls.of(
                V3Names.MAINTENANCE_DEFRAGMENT,
                MaintenanceMessages.empty(),
                CallKind.LOCAL_WRITE,
                "defragment " + endpoint,
                response -> response);
    }
}
