package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.api.v3.status.StatusException;
import dev.pinwheel.etcd.embedded.cluster.Position;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.state.v3.Hash;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.Snapshot;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Implements etcd's Maintenance service: status, alarms, hashes, snapshots, leader transfer and downgrades. */
final class MaintenanceService {
    private static final long QUOTA_BYTES = 2L << 30;
    /** The database size of a freshly started real etcd. */
    private static final long DATABASE_BYTES = 20_480;

    private static final long USED_BYTES = 16_384;

    private final V3Member member;
    private final GuardedStore store;
    private final SharedChanges changes;

    MaintenanceService(V3Member member, GuardedStore store, SharedChanges changes) {
        this.member = member;
        this.store = store;
        this.changes = changes;
    }

    void addTo(Methods methods) {
        methods.service("etcdserverpb.Maintenance")
                .unary("Status", this::status)
                .unary("Alarm", this::alarm)
                .unary("Defragment", (call, _) -> {
                    requireRoot(call);
                    return CompletableFuture.completedFuture(_ -> {});
                })
                .unary("Hash", this::hash)
                .unary("HashKV", this::hashOfKeys)
                .single("Snapshot", (call, _) -> {
                    requireRoot(call);
                    call.await(
                            member.store().execute(new Snapshot()),
                            applied -> new SnapshotSender(call, member, applied).send());
                })
                .unary("MoveLeader", this::moveLeader)
                .unarySince(EtcdVersion.V3_5, "Downgrade", this::downgrade);
    }

    private CompletableFuture<Content> status(Call call, ProtoMessage request) {
        if (member.isAtLeast(EtcdVersion.V3_5)) {
            call.access().requireIdentity();
        }
        Position position = member.store().position();
        long leader = member.replica().leader().orElse(0L);
        List<Alarms.Alarm> alarms = member.cluster().alarms().ofType(Alarms.NONE);
        EtcdVersion version = member.cluster().version();
        return CompletableFuture.completedFuture(response -> {
            response.message(1, member.header(position))
                    .text(2, version.release())
                    .number(3, DATABASE_BYTES)
                    .number(4, leader)
                    .number(5, position.raftIndex())
                    .number(6, position.raftTerm())
                    .number(7, position.raftIndex());
            if (leader == 0) {
                response.item(8, "etcdserver: no leader");
            }
            alarms.forEach(alarm -> response.item(8, alarm.toString()));
            response.number(9, USED_BYTES).flag(10, Learners.isLearner(member));
            if (member.isAtLeast(EtcdVersion.V3_6)) {
                response.text(11, version.minor() + ".0")
                        .number(12, QUOTA_BYTES)
                        .message(13, member.cluster().downgrade().info());
            }
        });
    }

    private CompletableFuture<Content> alarm(Call call, ProtoMessage request) {
        int action = request.choice(1);
        Alarms alarms = member.cluster().alarms();
        Alarms.Alarm alarm = new Alarms.Alarm(request.number(2), request.choice(3));
        if (!member.isAtLeast(EtcdVersion.V3_5)) {
            withOldErrors(call::access);
        } else if (action == 0) {
            call.access().requireIdentity();
        } else {
            call.access().requireRoot();
        }
        return switch (action) {
            case 0 -> changes.read(call, () -> alarms(alarms.ofType(alarm.type())));
            case 1 ->
                changes.apply(call, () -> alarms(alarms.activate(alarm).stream().toList()));
            case 2 ->
                changes.apply(
                        call, () -> alarms(alarms.deactivate(alarm).stream().toList()));
            default -> changes.read(call, () -> alarms(List.of()));
        };
    }

    private Content alarms(List<Alarms.Alarm> alarms) {
        return response -> {
            if (member.isAtLeast(EtcdVersion.V3_5)) {
                response.message(1, member.header());
            }
            alarms.forEach(alarm ->
                    response.message(2, one -> one.number(1, alarm.member()).number(2, alarm.type())));
        };
    }

    private CompletableFuture<Content> hash(Call call, ProtoMessage request) {
        requireRoot(call);
        return member.store()
                .execute(new Hash(0))
                .thenApply(applied -> response -> response.message(1, member.header(applied.position()))
                        .number(2, Integer.toUnsignedLong(applied.result().hash())));
    }

    private CompletableFuture<Content> hashOfKeys(Call call, ProtoMessage request) throws RequestException {
        long revision = request.number(1);
        requireRoot(call);
        return store.execute(call, new Hash(revision)).thenApply(applied -> response -> {
            response.message(1, member.header(applied.position()))
                    .number(2, Integer.toUnsignedLong(applied.result().hash()))
                    .number(3, applied.result().compactRevision());
            if (member.isAtLeast(EtcdVersion.V3_6)) {
                response.number(4, applied.result().hashRevision());
            }
        });
    }

    private CompletableFuture<Content> moveLeader(Call call, ProtoMessage request) {
        long target = request.number(1);
        if (member.isAtLeast(EtcdVersion.V3_5)) {
            call.access().requireRoot();
        }
        if (!member.replica().leader().equals(Optional.of(member.id()))) {
            throw EtcdError.NOT_LEADER.exception();
        }
        Member newLeader = member.cluster()
                .members()
                .find(target)
                .filter(found -> !found.isLearner())
                .orElseThrow(EtcdError.BAD_LEADER_TRANSFEREE::exception);
        if (!newLeader.hasStarted()
                || !member.cluster().replication().control(target).becomeLeader()) {
            throw EtcdError.exception(
                    GrpcStatus.UNKNOWN, "etcdserver: request timed out, leader transfer took too long");
        }
        return CompletableFuture.completedFuture(_ -> {});
    }

    private CompletableFuture<Content> downgrade(Call call, ProtoMessage request) {
        call.access().requireRoot();
        return changes.read(call, () -> {
            member.cluster().downgrade().execute(request.choice(1), request.text(2));
            return response -> response.message(1, member.header())
                    .text(2, member.cluster().version().minor());
        });
    }

    /** Requires the root role. Up to etcd 3.5, a failed check has the code UNKNOWN and the prefix "auth: ". */
    private void requireRoot(Call call) {
        if (member.isAtLeast(EtcdVersion.V3_6)) {
            call.access().requireRoot();
        } else {
            withOldErrors(() -> call.access().requireRoot());
        }
    }

    private static void withOldErrors(Runnable check) {
        try {
            check.run();
        } catch (StatusException refused) {
            throw EtcdError.exception(
                    GrpcStatus.UNKNOWN, refused.status().message().replaceFirst("^etcdserver: ", "auth: "));
        }
    }
}
