package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets extensions make background calls that fail fast when etcd is down, even if the application has enabled
 * {@code waitForReady}, and keep mirrors in the background.
 */
public interface BackgroundView {

    /**
     * Returns a view that ignores {@code waitForReady}, or {@code etcd} itself if it does not implement this interface.
     */
    static EtcdClient of(EtcdClient etcd) {
        return etcd instanceof BackgroundView own ? own.withoutWaiting() : etcd;
    }

    /** Returns the call timeout of a client or view, or empty if it has none or does not implement this interface. */
    static Optional<Duration> deadlineOf(EtcdClient etcd) {
        return etcd instanceof BackgroundView own ? own.deadline() : Optional.empty();
    }

    /** Calls {@link #internalMirror}, or opens an ordinary mirror if the client does not implement this interface. */
    static Mirror mirrorOf(EtcdClient etcd, KeyRange range) {
        return etcd instanceof BackgroundView own
                ? own.internalMirror(range)
                : etcd.kv().mirror(range);
    }

    /**
     * Opens a mirror that also works behind {@code etcd grpc-proxy}. The caller must report its failure and replace it,
     * because the application's listeners are not told.
     */
    Mirror internalMirror(KeyRange range);

    /** Returns a view of this client that ignores {@code waitForReady}. */
    EtcdClient withoutWaiting();

    /** Returns how long a call that starts now may take. */
    Optional<Duration> deadline();
}
