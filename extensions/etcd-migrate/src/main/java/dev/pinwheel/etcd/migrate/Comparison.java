package dev.pinwheel.etcd.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * The result of {@link MigrationPlan#verify()}. The lists contain sorted v2 paths, except for {@link #extra()}, which
 * contains v3 keys. Immutable.
 */
public final class Comparison {
    /**
     * How much shorter a v3 lease may be than the v2 TTL. Allows for rounding on both sides, and for the interval
     * between lease renewals.
     */
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    private final List<String> missing = new ArrayList<>();
    private final List<String> different = new ArrayList<>();
    private final List<String> extra = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> withTtl = new ArrayList<>();
    private final List<String> emptyDirectories = new ArrayList<>();
    private final Set<String> expiringInV2 = new HashSet<>();
    private final Set<String> expiringInV3 = new HashSet<>();
    private final List<String> hiddenNotFound;
    private final long compared;

    Comparison(Scope scope, Source.Snapshot v2, Iterable<KeyValue> v3, LongFunction<Duration> leaseTimes, State state) {
        Map<Bytes, Node> expected = new LinkedHashMap<>();
        for (Node node : v2.nodes().values()) {
            if (node.dir()) {
                if (node.nodes().isEmpty()) {
                    emptyDirectories.add(node.key());
                }
                continue;
            }
            boolean isLeftOut = !scope.copiesTtl() && v2.ttls().of(node).isPresent();
            if (isLeftOut) {
                withTtl.add(node.key());
            }
            if (isLeftOut && scope.skipsTtl()) {
                continue;
            }
            if (Source.isReadable(node)) {
                expected.put(Bytes.utf8(scope.v3Key(node.key())), node);
            } else {
                unreadable.add(node.key());
            }
        }
        compared = expected.size();
        for (KeyValue key : v3) {
            Node node = expected.remove(key.keyBytes());
            if (node == null) {
                extra.add(nameOf(key));
                if (state.hasLease(key.leaseId())) {
                    expiringInV3.add(nameOf(key));
                }
            } else if (!key.valueBytes().equals(Bytes.utf8(node.value()))
                    || !expiresAlike(v2.ttls().of(node), key.leaseId(), leaseTimes)) {
                different.add(node.key());
                if (key.leaseId() != 0) { // A permanent key stays in v3 even if it expires in v2.
                    noteIfExpiring(node, v2.ttls());
                }
            }
        }
        for (Node node : expected.values()) {
            missing.add(node.key());
            noteIfExpiring(node, v2.ttls());
        }
        hiddenNotFound = scope.hidden().stream()
                .filter(path -> !v2.nodes().containsKey(path))
                .toList();
    }

    private Comparison(Comparison original) {
        missing.addAll(original.missing);
        different.addAll(original.different);
        extra.addAll(original.extra);
        unreadable.addAll(original.unreadable);
        withTtl.addAll(original.withTtl);
        emptyDirectories.addAll(original.emptyDirectories);
        hiddenNotFound = original.hiddenNotFound;
        compared = original.compared;
    }

    /** Returns whether no key is missing, different, extra or unreadable. */
    public boolean isEqual() {
        return differences() == 0;
    }

    /** Returns how many v2 keys were looked for in v3. */
    public long keysCompared() {
        return compared;
    }

    /** Returns the keys that v3 lacks. */
    public List<String> missing() {
        return List.copyOf(missing);
    }

    /**
     * Returns the keys that have a different value in v3, expire on one side only, or expire over 10 s earlier in v3.
     */
    public List<String> different() {
        return List.copyOf(different);
    }

    /** Returns the v3 keys under the prefix that a copy would not write. */
    public List<String> extra() {
        return List.copyOf(extra);
    }

    /**
     * Returns the keys that are not copied because their name or value contains U+FFFD, which v2 substitutes for binary
     * data.
     */
    public List<String> unreadable() {
        return List.copyOf(unreadable);
    }

    /**
     * Returns the keys that the copy skips because they have a TTL. With {@link KeysWithTtl#LEAVE_OUT}, they are not
     * differences. Without a choice, they also count as {@link #missing()}.
     */
    public List<String> withTtl() {
        return List.copyOf(withTtl);
    }

    /** Returns the directories that are empty or have only hidden keys. They are not differences. */
    public List<String> emptyDirectories() {
        return List.copyOf(emptyDirectories);
    }

    /** Returns the plan's hidden paths that do not exist in v2. They are not differences, but may be misspelled. */
    public List<String> hiddenNotFound() {
        return hiddenNotFound;
    }

    /** Returns the missing and different keys that have a TTL in v2 and are not permanent in v3. */
    Set<String> expiringInV2() {
        return expiringInV2;
    }

    /** Returns the extra keys that were copied with a TTL. */
    Set<String> expiringInV3() {
        return expiringInV3;
    }

    /** Returns the final result, in which these keys are not differences. */
    Comparison without(Set<String> v2Paths, Set<String> v3Keys) {
        Comparison result = new Comparison(this);
        result.missing.removeAll(v2Paths);
        result.different.removeAll(v2Paths);
        result.extra.removeAll(v3Keys);
        return result;
    }

    /** Decodes leniently, because another program's key may not be UTF-8. */
    static String nameOf(KeyValue key) {
        return new String(key.keyBytes().toByteArray(), UTF_8);
    }

    private void noteIfExpiring(Node node, Ttls ttls) {
        if (ttls.of(node).isPresent()) {
            expiringInV2.add(node.key());
        }
    }

    /**
     * Returns whether both keys are permanent, or both expire and the v3 key does not expire much sooner. Watches do
     * not report TTL refreshes, so the v2 TTL may have grown since the key was copied.
     */
    private static boolean expiresAlike(Optional<Duration> ttl, long lease, LongFunction<Duration> leaseTimes) {
        if (ttl.isEmpty() || lease == 0) {
            return ttl.isEmpty() && lease == 0;
        }
        return leaseTimes.apply(lease).plus(TOLERANCE).compareTo(ttl.get()) >= 0;
    }

    private int differences() {
        return missing.size() + different.size() + extra.size() + unreadable.size();
    }

    @Override
    public String toString() {
        return compared + " keys compared, " + differences() + " differences";
    }
}
