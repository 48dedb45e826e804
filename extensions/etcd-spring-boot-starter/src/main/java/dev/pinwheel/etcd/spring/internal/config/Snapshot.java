package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.spring.internal.config.ImportedKeys.Part;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all imports at one revision. If the etcd user loses permission to read a part, that part keeps its
 * previous entries.
 */
public final class Snapshot {
    private final Map<Part, List<KeyValue>> entries;
    private final Set<Part> denied;
    private final WatchPosition position;

    private Snapshot(Map<Part, List<KeyValue>> entries, Set<Part> denied, WatchPosition position) {
        this.entries = Map.copyOf(entries);
        this.denied = Set.copyOf(denied);
        this.position = position;
    }

    /**
     * Reads all parts at one revision, so that a transaction is never seen partially.
     *
     * @throws RefusedException if the user may read none of them
     */
    static Snapshot read(EtcdClient etcd, List<Part> parts, @Nullable Snapshot previous) {
        Map<Part, List<KeyValue>> entries = new HashMap<>();
        Set<Part> denied = new HashSet<>();
        WatchPosition position = null;
        for (Part part : parts) {
            Get get = Get.range(part.range());
            try {
                Get.Result result = etcd.kv().get(position == null ? get : get.atRevision(position.revision()));
                position = Objects.requireNonNullElse(position, result.position());
                entries.put(part, result.entries());
            } catch (RefusedException e) {
                denied.add(part);
                if (e.reason() != RefusedException.Reason.PERMISSION_DENIED || denied.size() == parts.size()) {
                    throw e;
                }
                if (previous != null && previous.hasRead(part)) {
                    entries.put(part, previous.entriesOf(part));
                }
            }
        }
        return new Snapshot(entries, denied, Objects.requireNonNull(position));
    }

    public WatchPosition position() {
        return position;
    }

    /** Returns the ranges that the user may read. */
    public Set<KeyRange> readable() {
        return entries.keySet().stream()
                .filter(part -> !denied.contains(part))
                .map(Part::range)
                .collect(Collectors.toSet());
    }

    public boolean hasSameEntries(Snapshot other) {
        return entries.equals(other.entries);
    }

    Set<Part> denied() {
        return denied;
    }

    boolean hasRead(Part part) {
        return entries.containsKey(part);
    }

    List<KeyValue> entriesOf(Part part) {
        return entries.getOrDefault(part, List.of());
    }
}
