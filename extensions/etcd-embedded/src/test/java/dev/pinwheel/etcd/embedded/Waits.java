package dev.pinwheel.etcd.embedded;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Provides timeouts that are generous enough for a slow machine. */
public final class Waits {
    /** A generous timeout that should only expire if something hangs. */
    public static final Duration LIMIT = Duration.ofSeconds(45);

    private Waits() {}

    public static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(LIMIT);
    }
}
