package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of the v3 client to benchmark.
 *
 * @param caCertificate the certificate of the CA that signed the members' certificates
 */
record ClientSetup(List<String> endpoints, Optional<Path> caCertificate, Settings settings) {

    /** The values of {@code --settings}. */
    enum Settings {
        DEFAULT,
        /** Same as {@link #DEFAULT}, except in the fault benchmark. See {@link FaultWorkload.Settings}. */
        EXPERT,
        /** Batches concurrent gets and puts into transactions. */
        JOINED,
        /** Sends a request for each get. */
        UNBATCHED,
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
        return builder.batchGets(settings != Settings.UNBATCHED).build();
    }

    boolean isJoined() {
        return settings == Settings.JOINED;
    }
}
