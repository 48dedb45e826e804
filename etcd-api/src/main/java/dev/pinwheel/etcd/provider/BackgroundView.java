package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.Optional;

/** Gives extensions calls for their own work, which must not wait for etcd as those of the application may. */
public interface BackgroundView {

    /** Returns a view that ignores {@code waitForReady}. A client of another class stays as it is. */
    static EtcdClient of(EtcdClient etcd) {
        return etcd instanceof BackgroundView own ? own.withoutWaiting() : etcd;
    }

    /** Returns how long a call of a client or view may take; empty for a client of another class. */
    static Optional<Duration> deadlineOf(EtcdClient etcd) {
        return etcd instanceof BackgroundView own ? own.deadline() : Optional.empty();
    }

    /** Returns a view of this client that ignores {@code waitForReady}. */
    EtcdClient withoutWaiting();

    /** Returns how long a call that begins now may take. */
    Optional<Duration> deadline();
}
