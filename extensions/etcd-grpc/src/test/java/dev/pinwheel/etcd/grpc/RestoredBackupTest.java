package dev.pinwheel.etcd.grpc;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a channel recovers when an operator restores real etcd from a backup to undo a bad address change. */
@Tag("real-etcd")
@Tag("slow")
class RestoredBackupTest extends ChannelFixture {
    private static final String VERSION = "3.6"; // Debian's etcd 3.4 doesn't support --bump-revision.

    @Test // V5.11
    void channel_beforeItsWatchConnects_returnsToTheRestoredServer(@TempDir Path dir) throws Exception {
        try (RealEtcd real = RealEtcd.startVersion(VERSION, 1);
                EtcdClient client = EtcdClient.builder()
                        .endpoints(real.endpoints())
                        .transport(new StalledWatches())
                        .deadline(PATIENCE)
                        .responseTimeout(PATIENCE)
                        .build()) {
            Path backup = dir.resolve("etcd.db");
            pointEntryAtNewServer(client, "good");
            client.maintenance().snapshot(backup);
            pointEntryAtNewServer(client, "bad");
            resolveThrough(client);
            ManagedChannel channel = channel("pick_first");
            awaitResponses(channel, "bad");

            real.restartFrom(VERSION, backup, "--bump-revision=1000000000", "--mark-compacted");

            awaitResponses(channel, "good");
        }
    }

    private void pointEntryAtNewServer(EtcdClient client, String name) throws IOException {
        int port = serve(name, InsecureServerCredentials.create());
        client.kv().put(SHOP + "/main", "{\"Addr\":\"127.0.0.1:" + port + "\"}");
    }

    /** A transport that never opens watch streams, so that the resolver always notices the restore through a read. */
    private static final class StalledWatches implements TransportFactory {
        private final TransportFactory real =
                ServiceLoader.load(TransportFactory.class).findFirst().orElseThrow();

        @Override
        public String name() {
            return "stalled-watches";
        }

        @Override
        public Set<Capability> capabilities() {
            return real.capabilities();
        }

        @Override
        public Transport create(TransportConfig config) {
            Transport transport = real.create(config);
            return new Transport() {
                @Override
                public void execute(HttpRequest request, ResponseListener listener) {
                    if (!request.uri().getPath().endsWith("Watch/Watch")) {
                        transport.execute(request, listener);
                    }
                }

                @Override
                public void executeOnCaller(HttpRequest request, ResponseListener listener) {
                    transport.executeOnCaller(request, listener);
                }

                @Override
                public void close() {
                    transport.close();
                }
            };
        }
    }
}
