package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.KeyText;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.Optional;

/**
 * The key range of a watch, together with its namespace and reader.
 *
 * @param keys the range without the namespace
 * @param hidden keys whose changes are not delivered
 * @param isInternal whether the client mirrors the range for its own use, and reopens that mirror if it fails. Such a
 *     mirror also works behind {@code etcd grpc-proxy}
 * @param subject describes the watch or mirror if etcd rejects it
 */
public record WatchedRange(
        KeyRange keys,
        Namespace namespace,
        RangeReader reader,
        Optional<KeyRange> hidden,
        boolean isInternal,
        Object subject) {

    /** Rejects a range whose end equals its start, because no key can be in it. */
    public WatchedRange {
        if (keys.end().equals(keys.start())) {
            throw new IllegalArgumentException("cannot watch an empty range (its start equals its end): " + keys);
        }
    }

    /** Returns a copy marked as internal, so that the application is not notified when a mirror of it ends. */
    public WatchedRange asInternal() {
        return new WatchedRange(keys, namespace, reader, hidden, true, subject);
    }

    /** Returns whether the changed key is in {@code hidden}, so that the watch must not deliver the change. */
    boolean hides(WatchedChange change) {
        return hidden.isPresent() && hidden.get().contains(change.entry().keyBytes());
    }

    /** Describes the key range in log and exception messages. */
    @Override
    public String toString() {
        return KeyText.of(keys);
    }
}
