package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the puts that follow an open-ended deletion of their key in one transaction. etcd rejects such puts for any
 * other range, and mishandles the ones that it lets through (K3.11).
 */
public final class Rewrites {
    private Rewrites() {}

    /** Returns those puts of a branch, including the ones in nested transactions. */
    public static List<Put> in(List<Operation> branch) {
        List<Put> found = new ArrayList<>();
        collect(branch, List.of(), found);
        return found;
    }

    /** Returns the open-ended ranges that the branch may delete. */
    private static List<KeyRange> collect(List<Operation> branch, List<KeyRange> deletedBefore, List<Put> found) {
        List<KeyRange> deleted = new ArrayList<>(deletedBefore);
        for (Operation operation : branch) {
            if (operation instanceof Delete delete && delete.range().end().isEmpty()) {
                deleted.add(delete.range());
            } else if (operation instanceof Txn txn) {
                List<KeyRange> byThen = collect(txn.thenBranch(), deleted, found);
                deleted.addAll(collect(txn.otherwiseBranch(), deleted, found));
                deleted.addAll(byThen);
            } else if (operation instanceof Put put && containsKey(deleted, put)) {
                found.add(put);
            }
        }
        return deleted.subList(deletedBefore.size(), deleted.size());
    }

    private static boolean containsKey(List<KeyRange> ranges, Put put) {
        return !ranges.isEmpty() && ranges.stream().anyMatch(range -> range.contains(put.keyBytes()));
    }
}
