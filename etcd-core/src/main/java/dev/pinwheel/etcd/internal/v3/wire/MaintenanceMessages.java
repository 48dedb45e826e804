package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.admin.Maintenance.Alarm;
import dev.pinwheel.etcd.v3.admin.Maintenance.KvHash;
import dev.pinwheel.etcd.v3.admin.Maintenance.Status;
import dev.pinwheel.etcd.v3.kv.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes messages for etcd's {@code Maintenance} service. Requests include the gRPC length prefix. */
public final class MaintenanceMessages {
    private static final int DEACTIVATE = 2;

    private MaintenanceMessages() {}

    /**
     * Encodes an empty request, as used by {@code Status}, {@code Defragment} and {@code Snapshot}, and to list all
     * alarms.
     */
    public static byte[] empty() {
        return new ProtoWriter().toGrpcMessage();
    }

    /** Encodes an {@code Alarm} request that deactivates an alarm. */
    public static byte[] disarm(long memberId, Alarm.Type type) {
        return new ProtoWriter()
                .number(1, DEACTIVATE)
                .number(2, memberId)
                .number(3, number(type))
                .toGrpcMessage();
    }

    /** Decodes an {@code Alarm} response. */
    public static List<Alarm> alarms(byte[] message) throws MalformedMessageException {
        return ProtoReader.repeated(message, 2, field -> alarm(field.message()));
    }

    private static Alarm alarm(ProtoReader reader) throws MalformedMessageException {
        String memberId = "0";
        long number = 0;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> memberId = Long.toHexString(reader.number());
                case 2 -> number = reader.number();
                default -> reader.skip();
            }
        }
        for (Alarm.Type type : Alarm.Type.values()) {
            if (number(type) == number) {
                return new Alarm(memberId, type);
            }
        }
        throw new MalformedMessageException("the response has an unknown alarm type: " + number);
    }

    private static int number(Alarm.Type type) {
        return switch (type) {
            case NO_SPACE -> 1;
            case CORRUPT -> 2;
        };
    }

    /** Decodes one message from a {@code Snapshot} stream. */
    public static SnapshotPart snapshotPart(byte[] message) throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        long remaining = 0;
        ByteBuffer content = ByteBuffer.allocate(0);
        while (reader.next()) {
            switch (reader.field()) {
                case 2 -> remaining = reader.number();
                case 3 -> content = reader.buffer();
                default -> reader.skip();
            }
        }
        return new SnapshotPart(remaining, content);
    }

    /** Decodes a {@code Status} response. */
    public static Status status(byte[] message) throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        Header header = HeaderMessages.of(message);
        Status.Builder status = Status.builder().memberId(header.memberId()).revision(header.revision());
        List<String> errors = new ArrayList<>();
        while (reader.next()) {
            switch (reader.field()) {
                case 2 -> status.version(reader.text());
                case 3 -> status.dbSize(reader.number());
                case 4 -> status.leaderId(Long.toHexString(reader.number()));
                case 5 -> status.raftIndex(reader.number());
                case 6 -> status.raftTerm(reader.number());
                case 7 -> status.raftAppliedIndex(reader.number());
                case 8 -> errors.add(reader.text());
                case 9 -> status.dbSizeInUse(reader.number());
                case 10 -> status.isLearner(reader.flag());
                case 12 -> status.dbSizeQuota(reader.number());
                default -> reader.skip();
            }
        }
        return status.errors(errors).build();
    }

    /** Encodes a {@code Downgrade} request with the default action, which only validates the target version. */
    public static byte[] validateDowngrade(String version) {
        return new ProtoWriter().text(2, version).toGrpcMessage();
    }

    /** Encodes a {@code HashKV} request. */
    public static byte[] hashKv(long revision) {
        return new ProtoWriter().number(1, revision).toGrpcMessage();
    }

    /**
     * Decodes a {@code HashKV} response.
     *
     * @param asked the requested revision, or 0 for the latest. Needed because the response omits it before etcd 3.6
     */
    public static KvHash hashKv(long asked, byte[] message) throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        long hash = 0;
        long compactRevision = 0;
        long revision = asked;
        while (reader.next()) {
            switch (reader.field()) {
                case 2 -> hash = reader.number();
                case 3 -> compactRevision = reader.number();
                case 4 -> revision = reader.number();
                default -> reader.skip();
            }
        }
        long latest = HeaderMessages.of(message).revision();
        return new KvHash(hash, revision == 0 ? latest : revision, compactRevision);
    }
}
