package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.ClientStats;
import java.time.Duration;

/** The state of a client at one moment. */
public record Stats(
        boolean isClosed,
        boolean isAvailable,
        int endpoints,
        int suspects,
        int callsRunning,
        int callsWaiting,
        int watches,
        Duration oldestWatch,
        int leases,
        int locksHeld,
        int locksWaiting)
        implements ClientStats {}
