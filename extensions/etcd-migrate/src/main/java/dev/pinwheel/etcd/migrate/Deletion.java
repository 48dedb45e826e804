package dev.pinwheel.etcd.migrate;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of {@link MigrationPlan#deleteSource()}, with the sorted paths that are left in v2. Immutable. */
public final class Deletion {
    /** Why a node is left. */
    enum Reason {
        HIDDEN,
        TTL,
        WRITTEN_LATER,
        UNREADABLE
    }

    private final long deleted;
    private final Map<String, Reason> left;

    Deletion(long deleted, Map<String, Reason> left) {
        this.deleted = deleted;
        this.left = new TreeMap<>(left);
    }

    /** Returns how many keys this call has deleted. */
    public long keysDeleted() {
        return deleted;
    }

    /**
     * Returns whether nothing is left, not even hidden keys. The exception is hidden keys directly under "/", which no
     * client can discover.
     */
    public boolean isComplete() {
        return left.isEmpty();
    }

    /** Returns the directories that look empty, but are not. etcd does not reveal the names of their hidden keys. */
    public List<String> withHiddenKeys() {
        return left(Reason.HIDDEN);
    }

    /** Returns the keys and directories that were kept because they have a TTL, or are in a directory that has one. */
    public List<String> withTtl() {
        return left(Reason.TTL);
    }

    /**
     * Returns the keys and directories that the comparison did not cover, usually because they were written after it.
     * v3 may lack their values.
     */
    public List<String> writtenLater() {
        return left(Reason.WRITTEN_LATER);
    }

    /** Returns the nodes that may have binary data, or whose name is too long for a request. */
    public List<String> unreadable() {
        return left(Reason.UNREADABLE);
    }

    private List<String> left(Reason reason) {
        return left.keySet().stream().filter(path -> left.get(path) == reason).toList();
    }

    @Override
    public String toString() {
        return deleted + " keys deleted from v2, " + left.size() + " paths left";
    }
}
