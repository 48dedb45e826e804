package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets extensions make background calls that fail fast when etcd is down, even if the application has enabled
 * {@code waitForReady}.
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

    /** Returns a view of this client that ignores {@code waitForReady}. */
    EtcdClient withoutWaiting();

    /** Returns how long a call that starts now may take. */
    Optional<Duration> deadline();
}
