package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.failover.Targets;

/** Builds the {@code toString()} output of a client or a view. */
public final class ViewText {
    private ViewText() {}

    /** Returns a string such as {@code EtcdV2Client at [http://a:2379]}. */
    public static String of(Class<?> api, Calls calls) {
        return api.getSimpleName() + " at "
                + Targets.endpointsOf(calls.context().ringHolder().current().endpoints());
    }

    /** Returns a string such as {@code Kv at [http://a:2379] in the namespace "shop/"}. */
    public static String of(Class<?> api, Calls calls, String namespace) {
        return of(api, calls) + (namespace.isEmpty() ? "" : " in the namespace " + Bytes.utf8(namespace));
    }
}
