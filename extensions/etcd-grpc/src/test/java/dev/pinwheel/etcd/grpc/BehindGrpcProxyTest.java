package dev.pinwheel.etcd.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-etcd")
@Tag("more-etcd")
class BehindGrpcProxyTest extends ChannelFixture {

    @Test // V1.5
    void channel_followsItsServers() throws IOException {
        try (ClientLog log = new ClientLog();
                RealEtcd real = RealEtcd.startVersion(EtcdVersions.V3, 1);
                GrpcProxy proxy = GrpcProxy.start(List.of(real.members().get(0).endpoint()));
                EtcdClient client = EtcdClient.builder()
                        .endpoints(List.of(proxy.endpoint()))
                        .deadline(PATIENCE)
                        .responseTimeout(PATIENCE)
                        .build()) {
            resolveThrough(client);
            ManagedChannel channel = channel("pick_first");

            for (String name : List.of("first", "second")) {
                int port = serve(name, InsecureServerCredentials.create());
                client.kv().put(SHOP + "/main", "{\"Addr\":\"127.0.0.1:" + port + "\"}");
                awaitResponses(channel, name);
            }

            assertThat(log.warningsContaining(SHOP)).isEmpty();
        }
    }
}
