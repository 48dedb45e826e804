package dev.pinwheel.etcd.embedded.api.v3.snapshot;

import dev.pinwheel.etcd.embedded.cluster.Position;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.Lease;
import dev.pinwheel.etcd.embedded.state.v3.Snapshot;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Writes a member's keys and leases to the buckets where etcd expects them. Users and roles are not included. */
public final class SnapshotFile {
    private SnapshotFile() {}

    /**
     * Returns the contents of the snapshot file.
     *
     * @param encoder encodes a key-value pair as protobuf
     */
    public static byte[] of(
            Snapshot.Content content,
            Position position,
            EtcdVersion version,
            Function<KeyValue, ProtoWriter.Content> encoder) {
        SortedMap<String, List<BucketEntry>> buckets = new TreeMap<>();
        List.of("alarm", "auth", "authRoles", "authUsers", "members", "members_removed")
                .forEach(name -> buckets.put(name, List.of()));
        buckets.put("cluster", List.of(text("clusterVersion", version.minor() + ".0")));
        buckets.put("key", changes(content.changes(), encoder));
        buckets.put("lease", leases(content.leases()));
        buckets.put("meta", meta(content, position, version));
        return DatabaseWriter.write(buckets);
    }

    private static List<BucketEntry> changes(List<KeyValue> changes, Function<KeyValue, ProtoWriter.Content> encoder) {
        List<BucketEntry> entries = new ArrayList<>();
        long revision = 0;
        long number = 0; // The sub-revision: the change's position within its revision.
        for (KeyValue change : changes) {
            number = change.modRevision() == revision ? number + 1 : 0;
            revision = change.modRevision();
            if (change.isDeletion()) {
                Bytes key = new Bytes(revision(revision, number).octets() + 't');
                entries.add(new BucketEntry(key, encoded(value -> value.bytes(1, change.key()))));
            } else {
                entries.add(new BucketEntry(revision(revision, number), encoded(encoder.apply(change))));
            }
        }
        return entries;
    }

    private static List<BucketEntry> leases(List<Lease> leases) {
        return leases.stream()
                .sorted(Comparator.comparing(Lease::id, Long::compareUnsigned))
                .map(lease -> new BucketEntry(
                        number(lease.id()),
                        encoded(value -> value.number(1, lease.id()).number(2, lease.ttl()))))
                .toList();
    }

    private static List<BucketEntry> meta(Snapshot.Content content, Position position, EtcdVersion version) {
        List<BucketEntry> entries = new ArrayList<>();
        entries.add(new BucketEntry(Bytes.utf8("consistent_index"), number(position.raftIndex())));
        if (content.compactRevision() > 0) {
            Bytes revision = revision(content.compactRevision(), 0);
            entries.add(new BucketEntry(Bytes.utf8("finishedCompactRev"), revision));
            entries.add(new BucketEntry(Bytes.utf8("scheduledCompactRev"), revision));
        }
        if (version.isAtLeast(EtcdVersion.V3_6)) {
            entries.add(text("storageVersion", version.minor() + ".0"));
        }
        entries.add(new BucketEntry(Bytes.utf8("term"), number(position.raftTerm())));
        return entries;
    }

    private static Bytes revision(long main, long number) {
        return new Bytes(number(main).octets() + '_' + number(number).octets());
    }

    private static Bytes number(long value) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    private static BucketEntry text(String key, String value) {
        return new BucketEntry(Bytes.utf8(key), Bytes.utf8(value));
    }

    private static Bytes encoded(ProtoWriter.Content message) {
        return Bytes.of(ProtoWriter.encode(message));
    }
}
