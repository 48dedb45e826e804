package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the puts that follow an open-ended deletion of their key in one transaction. etcd rejects such puts for any
 * other range, and mishandles the ones that it lets through (K3.11).
 */
public final class Rewrites {
    private final Comparator<Bytes> order;
    private final List<Put> found = new ArrayList<>();

    private Rewrites(Comparator<Bytes> order) {
        this.order = order;
    }

    /** Returns those puts of a branch, including the ones in nested transactions. */
    public static List<Put> in(List<Operation> branch) {
        return in(branch, Comparator.naturalOrder());
    }

    /** Takes the natural order of keys as a parameter, so that tests can count comparisons. */
    static List<Put> in(List<Operation> branch, Comparator<Bytes> order) {
        Rewrites rewrites = new Rewrites(order);
        rewrites.collect(branch, null);
        return rewrites.found;
    }

    /**
     * Adds the branch's rewrites to {@code found}. Tracks only the lowest start of an open-ended deletion, because that
     * range contains all the others.
     *
     * @param deletedBefore the lowest start before the branch; null if there has been no such deletion
     * @return the lowest start after the branch
     */
    private @Nullable Bytes collect(List<Operation> branch, @Nullable Bytes deletedBefore) {
        Bytes deletedFrom = deletedBefore;
        for (Operation operation : branch) {
            if (operation instanceof Delete delete && delete.range().end().isEmpty()) {
                deletedFrom = lowest(deletedFrom, delete.range().start());
            } else if (operation instanceof Txn txn) {
                deletedFrom =
                        lowest(collect(txn.thenBranch(), deletedFrom), collect(txn.otherwiseBranch(), deletedFrom));
            } else if (operation instanceof Put put
                    && deletedFrom != null
                    && order.compare(put.keyBytes(), deletedFrom) >= 0) {
                found.add(put);
            }
        }
        return deletedFrom;
    }

    private @Nullable Bytes lowest(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || (other != null && order.compare(other, one) < 0) ? other : one;
    }
}
