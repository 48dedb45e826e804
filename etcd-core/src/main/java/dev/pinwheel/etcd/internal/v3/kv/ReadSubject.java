package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.v3.kv.Get;

/** What messages call a read. If it asks for a whole range at once, they suggest a scan. */
record ReadSubject(Get get) implements Request.Subject {

    @Override
    public String advice() {
        boolean isUnlimited =
                get.limit() == 0 && !get.isCountOnly() && !get.range().isSingleKey();
        return isUnlimited ? "if the range has many keys, use scan, which reads it page by page" : "";
    }

    /** Returns the text for messages. */
    @Override
    public String toString() {
        return get.toString();
    }
}
