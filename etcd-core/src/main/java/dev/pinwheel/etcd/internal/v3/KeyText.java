package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.function.Function;

/**
 * Formats ranges and operations for messages. The result matches their {@code toString()}, which is public and must not
 * change, except that a prefix appears as {@code prefix "a/"} rather than {@code ["a/", "a0")}, and deeply nested
 * transactions are omitted.
 */
public final class KeyText {
    /** Keeps a long transaction from burying the cause that follows it in a message. */
    private static final int MAX_SHOWN = 4;

    /** Shows a transaction and those directly inside it, for the same reason. */
    private static final int MAX_SHOWN_DEPTH = 2;

    private KeyText() {}

    /** Describes a key, a prefix or any other range. */
    public static String of(KeyRange range) {
        return range.equals(KeyRange.prefix(range.start())) ? "prefix " + range.start() : range.toString();
    }

    static String of(Operation operation) {
        return of(operation, 1);
    }

    private static String of(Operation operation, int depth) {
        return switch (operation) {
            case Get get -> "get " + of(get.range());
            case Put put -> put.toString();
            case Delete delete -> "delete " + of(delete.range());
            case Txn _ when depth > MAX_SHOWN_DEPTH -> "transaction: ...";
            case Txn txn -> {
                Function<Operation, String> inner = nested -> of(nested, depth + 1);
                List<Operation> otherwise = txn.otherwiseBranch();
                yield "transaction: when " + abbreviate(txn.conditions(), KeyText::of)
                        + " then " + abbreviate(txn.thenBranch(), inner)
                        + (otherwise.isEmpty() ? "" : " otherwise " + abbreviate(otherwise, inner));
            }
        };
    }

    private static String of(Condition condition) {
        return condition.toString().replace(condition.range().toString(), of(condition.range()));
    }

    private static <T> String abbreviate(List<T> parts, Function<T, String> format) {
        List<String> shown = parts.stream().limit(MAX_SHOWN).map(format).toList();
        return shown + (parts.size() > MAX_SHOWN ? " and " + (parts.size() - MAX_SHOWN) + " more" : "");
    }
}
