package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Applied;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Rebuilds the result of a write whose response was lost, by reading etcd's history before and after the write.
 *
 * @param branch the operations that were applied
 * @param header a header with the revision of the write
 */
record LostResult(List<Operation> branch, Header header, boolean succeeded) {

    /**
     * Collects what is known about an applied transaction whose response was lost.
     *
     * @param anyOther the header of any other response from the same cluster
     */
    static LostResult of(Txn txn, Header anyOther, Applied applied) {
        Header header = Header.of(
                Long.parseUnsignedLong(anyOther.clusterId(), 16),
                Long.parseUnsignedLong(anyOther.memberId(), 16),
                applied.revision(),
                anyOther.raftTerm());
        boolean isOtherwise = applied.isOtherwise();
        return new LostResult(isOtherwise ? txn.otherwiseBranch() : txn.thenBranch(), header, !isOtherwise);
    }

    /**
     * Returns whether the result can be rebuilt. That is impossible for a nested transaction, and for a get between two
     * writes to its range, because etcd's history does not record a transaction's intermediate states.
     */
    boolean canBeRead() {
        for (int i = 0; i < branch.size(); i++) {
            boolean isBetween = branch.get(i) instanceof Get get
                    && isWritten(get.range(), branch.subList(0, i))
                    && isWritten(get.range(), branch.subList(i, branch.size()));
            if (isBetween || branch.get(i) instanceof Txn) {
                return false;
            }
        }
        return true;
    }

    private static boolean isWritten(KeyRange range, List<Operation> by) {
        return by.stream()
                .anyMatch(operation -> operation instanceof Put put
                        ? range.contains(put.keyBytes())
                        : operation instanceof Delete delete && overlap(range, delete.range()));
    }

    private static boolean overlap(KeyRange one, KeyRange other) {
        return one.contains(other.start()) || other.contains(one.start());
    }

    /** Returns the steps that rebuild the result. They send no request if the write has only plain puts. */
    Steps<Txn.Result> steps(KvOperations view) {
        List<Get> reads = new ArrayList<>();
        for (int i = 0; i < branch.size(); i++) {
            read(i).ifPresent(reads::add);
        }
        return reads.isEmpty()
                ? Steps.done(result(List.of()))
                : view.read(reads.toArray(Get[]::new)).map(found -> result(found.results()));
    }

    private Optional<Get> read(int index) {
        long before = header.revision() - 1;
        return switch (branch.get(index)) {
            case Put put ->
                put.returnsPrevious()
                        ? Optional.of(Get.range(KeyRange.key(put.keyBytes())).atRevision(before))
                        : Optional.empty();
            case Delete delete -> {
                Get deleted = Get.range(delete.range()).atRevision(before);
                Get counted =
                        isWritten(delete.range(), branch.subList(0, index)) ? deleted.keysOnly() : deleted.countOnly();
                yield Optional.of(delete.returnsPrevious() ? deleted : counted);
            }
            case Get get -> {
                boolean isAfter = isWritten(get.range(), branch.subList(0, index));
                yield Optional.of(get.revision() > 0 ? get : get.atRevision(isAfter ? header.revision() : before));
            }
            case Txn _ -> throw new IllegalStateException("cannot rebuild a nested transaction");
        };
    }

    private Txn.Result result(List<OperationResult> found) {
        Queue<OperationResult> reads = new ArrayDeque<>(found);
        List<OperationResult> results = new ArrayList<>();
        for (int i = 0; i < branch.size(); i++) {
            Optional<Get.Result> read = read(i).map(_ -> (Get.Result) reads.remove());
            results.add(result(branch.get(i), branch.subList(0, i), read));
        }
        return new Txn.Result(header, succeeded, results);
    }

    private OperationResult result(Operation operation, List<Operation> earlier, Optional<Get.Result> read) {
        return switch (operation) {
            case Put _ -> new Put.Result(header, read.flatMap(Get.Result::first));
            case Delete delete -> {
                Get.Result found = read.orElseThrow();
                List<KeyValue> own = remaining(earlier, found.entries());
                long count = found.count() - (found.entries().size() - own.size());
                yield new Delete.Result(header, count, delete.returnsPrevious() ? own : List.of());
            }
            case Get get -> {
                Get.Result found = read.orElseThrow();
                long revision = get.revision() > 0 ? found.revision() : header.revision();
                yield new Get.Result(header, found.entries(), found.count(), found.hasMore(), revision);
            }
            case Txn _ -> throw new IllegalStateException("cannot rebuild a nested transaction");
        };
    }

    /** Omits the entries that an earlier deletion of the branch has removed, because deletions can overlap. */
    private static List<KeyValue> remaining(List<Operation> earlier, List<KeyValue> before) {
        return before.stream()
                .filter(entry -> !isWritten(KeyRange.key(entry.keyBytes()), earlier))
                .toList();
    }
}
