package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the puts that follow an open-ended deletion of their key in one transaction. etcd rejects such puts for any
 * other range, and mishandles the ones that it lets through (K3.11).
 */
public final class Rewrites {
    private Rewrites() {}

    /** Returns those puts of a branch, including the ones in nested transactions. */
    public static List<Put> in(List<Operation> branch) {
        List<Put> found = new ArrayList<>();
        collect(branch, null, found);
        return found;
    }

    /**
     * Adds the branch's rewrites to {@code found}. Tracks only the lowest start of an open-ended deletion, because that
     * range contains all the others.
     *
     * @param deletedBefore the lowest start before the branch; null if there has been no such deletion
     * @return the lowest start after the branch
     */
    private static @Nullable Bytes collect(List<Operation> branch, @Nullable Bytes deletedBefore, List<Put> found) {
        Bytes deletedFrom = deletedBefore;
        for (Operation operation : branch) {
            if (operation instanceof Delete delete && delete.range().end().isEmpty()) {
                deletedFrom = lowest(deletedFrom, delete.range().start());
            } else if (operation instanceof Txn txn) {
                deletedFrom = lowest(
                        collect(txn.thenBranch(), deletedFrom, found),
                        collect(txn.otherwiseBranch(), deletedFrom, found));
            } else if (operation instanceof Put put
                    && deletedFrom != null
                    && put.keyBytes().compareTo(deletedFrom) >= 0) {
                found.add(put);
            }
        }
        return deletedFrom;
    }

    private static @Nullable Bytes lowest(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || (other != null && other.compareTo(one) < 0) ? other : one;
    }
}
