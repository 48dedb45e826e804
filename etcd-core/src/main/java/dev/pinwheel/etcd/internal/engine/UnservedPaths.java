package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the optional requests that the cluster has not served, so that the client does not try them each time. It
 * forgets them after some minutes, because clusters are upgraded. Thread-safe.
 */
public final class UnservedPaths {
    private static final Duration PAUSE = Duration.ofMinutes(5);

    private final ClientRuntime runtime;
    private final Map<String, Deadline> pauses = new ConcurrentHashMap<>();

    UnservedPaths(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Notes that a request has failed where its substitute has worked. */
    public void add(String path) {
        pauses.put(path, Deadline.in(runtime, PAUSE));
    }

    /** Says whether to use the substitute at once. */
    public boolean contains(String path) {
        Deadline pause = pauses.get(path);
        return pause != null && !pause.left().isZero();
    }
}
