package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Steps;
import java.time.Duration;
import java.util.Optional;

/** Grants the leases of keys with a time to live. Thread-safe. */
public interface KeyLeases {

    /** Returns an id that no other client chooses. */
    long newId();

    /** Returns when and why the client has lost a lease that it kept alive; empty if it has not, or does not know. */
    Optional<String> loss(long id);

    /** The application writes a key with this lease; 0 for none. */
    void attaching(long id);

    /** Returns how to grant a lease that is not kept alive. */
    Steps<Duration> grant(long id, Duration ttl);

    /** Revokes a lease in the background. */
    void discard(long id);
}
