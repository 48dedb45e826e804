package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of a session. Of each name, at most one is open. Thread-safe. */
final class SessionKeys {
    // This object's monitor guards the fields below.
    private final Map<Bytes, SessionKey> latest = new HashMap<>();
    private boolean isClosed;

    static IllegalStateException closed() {
        return new IllegalStateException("the session or its client is closed; open another session");
    }

    /**
     * Adds a key, unless another one of its name is open. Returns that other key.
     *
     * @throws IllegalStateException if the session is closed
     */
    synchronized Optional<SessionKey> add(SessionKey key) {
        if (isClosed) {
            throw closed();
        }
        SessionKey earlier = latest.get(key.name());
        if (earlier != null && earlier.kept().isOpen()) {
            return Optional.of(earlier);
        } else if (earlier != null) {
            key.comeAfter(earlier);
        }
        latest.put(key.name(), key);
        return Optional.empty();
    }

    synchronized void remove(SessionKey key) {
        latest.remove(key.name(), key);
    }

    /** Leaves out keys that have a successor, because those are no longer open. */
    synchronized List<SessionKey> all() {
        return List.copyOf(latest.values());
    }

    synchronized int count() {
        return latest.size();
    }

    /** Takes no more keys. */
    synchronized void close() {
        isClosed = true;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }
}
