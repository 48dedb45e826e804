package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The state that a copy stores with each of its transactions. Every later version must read this format: see
 * docs/protocol/migration-state.md.
 *
 * @param cluster the id of the v2 cluster
 * @param index the highest v2 index from which v3 may have data
 * @param owner the id of the one run that may write, or {@link #FINISHED}
 * @param checksums the sums of the hashes of the v3 keys: one for each of the copy's leases, and one under 0 for the
 *     rest
 * @param foreign the sum of the hashes of the keys that the copy has not written; empty if it was not stored
 */
record State(Scope scope, String cluster, long index, String owner, Map<Long, Long> checksums, OptionalLong foreign) {
    /** The owner after the deletion of the source has begun. */
    static final String FINISHED = "finished";

    State {
        checksums = Map.copyOf(checksums);
    }

    static State parse(KeyValue stored) {
        return Fields.parse(stored, fields -> {
            Scope scope = new Scope(fields.one("from"), fields.one("prefix"), fields.all("hidden"), ttlChoice(fields));
            Map<Long, Long> checksums = new HashMap<>();
            fields.numbers("checksum").forEach((lease, sum) -> checksums.put(Long.parseLong(lease), sum));
            OptionalLong foreign =
                    fields.all("foreign").stream().mapToLong(Long::parseLong).findFirst();
            return new State(
                    scope,
                    fields.one("cluster"),
                    Long.parseLong(fields.one("index")),
                    fields.one("owner"),
                    checksums,
                    foreign);
        });
    }

    private static Optional<KeysWithTtl> ttlChoice(Fields fields) {
        if (Boolean.parseBoolean(fields.one("ttl"))) {
            return Optional.of(KeysWithTtl.LEASE);
        }
        return fields.all("skipTtl").contains("true") ? Optional.of(KeysWithTtl.LEAVE_OUT) : Optional.empty();
    }

    Fields fields() {
        Fields fields = new Fields().add("from", scope.from()).add("prefix", scope.prefix());
        scope.hidden().forEach(path -> fields.add("hidden", path));
        fields.add("ttl", scope.copiesTtl());
        if (scope.skipsTtl()) {
            fields.add("skipTtl", true);
        }
        fields.add("cluster", cluster).add("index", index).add("owner", owner);
        new TreeMap<>(checksums).forEach((lease, sum) -> fields.add("checksum", lease + ":" + sum));
        foreign.ifPresent(sum -> fields.add("foreign", sum));
        return fields;
    }

    /** Returns one v3 key's contribution to a checksum. */
    static long hash(Bytes key, Bytes value, long lease) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(
                    ByteBuffer.allocate(12).putLong(lease).putInt(key.length()).array());
            digest.update(key.toByteArray());
            return ByteBuffer.wrap(digest.digest(value.toByteArray())).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    State ownedBy(String newOwner, Scope more) {
        return new State(scope.plus(more), cluster, index, newOwner, checksums, foreign);
    }

    State at(long newIndex, Map<Long, Long> newChecksums) {
        return new State(scope, cluster, Math.max(index, newIndex), owner, newChecksums, foreign);
    }

    State withForeign(long checksum) {
        return new State(scope, cluster, index, owner, checksums, OptionalLong.of(checksum));
    }

    /** Returns whether the copy has attached keys to this lease. */
    boolean hasLease(long id) {
        return id != 0 && checksums.containsKey(id);
    }

    boolean isFinished() {
        return owner.equals(FINISHED);
    }

    void requireUnfinished() {
        if (isFinished()) {
            throw new MigrationException("the migration of " + scope.from()
                    + " is finished: --delete-source has already run, so copying again would also"
                    + " delete the keys from v3. Keep using the data in v3");
        }
    }

    /**
     * Throws if v2 is a different cluster or was restored from a backup. {@code now} must have been read after this
     * state.
     */
    void requireSource(WatchPosition now) {
        if (!now.clusterId().equals(cluster)) {
            throw new MigrationException("the keys were copied from cluster " + cluster
                    + ", but the v2 endpoints belong to " + now.clusterId() + ". Check --endpoints");
        }
        if (now.revision() < index) {
            throw new MigrationException("v2 is at index " + now.revision() + ", but had already"
                    + " reached " + index + ". It was restored from a backup, and v3 has"
                    + " newer data. " + howToStartOver());
        }
    }

    MigrationException changedByAnother() {
        return new MigrationException("another program has changed keys under " + scope.prefix()
                + " in v3, so the copy stopped rather than overwrite them."
                + " If your applications already use v3, you no longer need the copy."
                + " Run --verify to list the differences. "
                + howToStartOver());
    }

    String howToStartOver() {
        if (isFinished()) {
            return "--delete-source has already run, so v3 may have the only copy of some keys. Do not start over";
        }
        return "If v2 has the correct data, delete the v3 key " + StateStore.stateKey(scope)
                + ". Also delete all v3 keys under " + scope.prefix() + " if only the copy has used that"
                + " prefix. Otherwise, delete just the keys that were deleted from v2, or they will remain in"
                + " v3. Then restart the copy with --overwrite";
    }
}
