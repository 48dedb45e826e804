package dev.pinwheel.etcd.tests.released;

import dev.pinwheel.etcd.ClientBuilder;
import java.time.Duration;

/** Timeouts that only a hang can reach. {@link RollingUpdateTest} compiles this class with released versions, too. */
final class Timeouts {
    static final Duration LONG = Duration.ofMinutes(1);

    private Timeouts() {}

    static <B extends ClientBuilder<B, ?>> B forSlowMachine(B builder) {
        return builder.deadline(LONG)
                .transportOptions(options -> options.connectTimeout(LONG))
                .responseTimeout(LONG)
                .livenessProbeAfter(LONG)
                .quorumProbeInterval(LONG);
    }
}
