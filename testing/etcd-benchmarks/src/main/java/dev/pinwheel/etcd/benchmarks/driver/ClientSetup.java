package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How the driver builds and uses a client of the v3 API.
 *
 * @param caCertificate the authority that has signed the certificates of the members
 */
record ClientSetup(List<String> endpoints, Optional<Path> caCertificate, Settings settings) {

    /** The values of {@code --settings}. */
    enum Settings {
        DEFAULT,
        /** Differs from the default only under faults; see {@link FaultWorkload.Settings}. */
        EXPERT,
        /** Gets and puts that wait at the same time share a transaction. */
        JOINED,
        /** Uses the largest flow-control window, 16 MiB. */
        WIDE
    }

    ClientSetup(List<String> endpoints) {
        this(endpoints, Optional.empty(), Settings.DEFAULT);
    }

    static ClientSetup of(Options options) {
        return new ClientSetup(
                options.list("--endpoints", "", CommandLine::endpoint),
                options.has("--cacert") ? Optional.of(options.parse("--cacert", "", Path::of)) : Optional.empty(),
                options.parse("--settings", "default", name -> Options.named(Settings.class, name)));
    }

    EtcdClient connect(String transport) {
        EtcdClient.Builder builder =
                EtcdClient.builder().endpoints(endpoints.toArray(String[]::new)).transport(transport);
        caCertificate.map(Tls::trusting).ifPresent(builder::tls);
        if (settings == Settings.WIDE) {
            builder.transportOptions(options -> options.flowControlWindow(16 << 20));
        }
        return builder.build();
    }

    boolean isJoined() {
        return settings == Settings.JOINED;
    }
}
