package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Steps;
import java.time.Duration;
import java.util.Optional;

/** Manages the leases of keys that are written with a TTL. Thread-safe. */
public interface KeyLeases {

    /** Returns an id that no other client chooses. */
    long newId();

    /** Returns when and why the client has lost a lease that it kept alive; empty if it has not, or does not know. */
    Optional<String> loss(long id);

    /** Reports that the application is attaching a key to this lease. An ID of 0 means no lease. */
    void attaching(long id);

    /** Returns the steps that grant a lease without keeping it alive. */
    Steps<Duration> grant(long id, Duration ttl);

    /** Revokes a lease in the background. */
    void discard(long id);
}
