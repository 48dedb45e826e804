package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import java.time.Duration;

/** Configures clients with long timeouts and no probes, so that a slow machine causes no failures or failovers. */
final class Clients {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private Clients() {}

    static <B extends ClientBuilder<B, ?>> B patient(B builder, EmbeddedEtcd cluster) {
        return builder.endpoints(cluster.endpoints())
                .deadline(LIMIT)
                .responseTimeout(LIMIT)
                .livenessProbeAfter(Duration.ZERO);
    }
}
