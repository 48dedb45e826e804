package dev.pinwheel.etcd.embedded;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits that a slow machine cannot fail. */
public final class Waits {
    /** A timeout that only a hang reaches. */
    public static final Duration LIMIT = Duration.ofSeconds(45);

    private Waits() {}

    public static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(LIMIT);
    }
}
