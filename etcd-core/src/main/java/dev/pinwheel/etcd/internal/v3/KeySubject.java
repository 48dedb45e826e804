package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Operation;
import java.util.function.Supplier;

/**
 * Describes an operation on keys in exception and log messages.
 *
 * @param name builds the description on demand, because most requests never appear in a message
 */
public record KeySubject(Supplier<String> name, Namespace namespace, String advice) implements Request.Subject {

    /** Describes a single request. For an unlimited range read, the advice suggests a scan. */
    public static KeySubject of(Operation operation, Namespace namespace) {
        boolean isUnlimited = operation instanceof Get get
                && get.limit() == 0
                && !get.isCountOnly()
                && !get.range().isSingleKey();
        String advice = isUnlimited ? "if the range has many keys, use scan to read it page by page" : "";
        return new KeySubject(() -> KeyText.of(operation), namespace, advice);
    }

    /** Returns the description followed by the namespace, if any. Permissions apply to the full key. */
    String withNamespace() {
        return namespace.prefix().isEmpty() ? toString() : this + " in namespace " + namespace;
    }

    @Override
    public String toString() {
        return name.get();
    }
}
