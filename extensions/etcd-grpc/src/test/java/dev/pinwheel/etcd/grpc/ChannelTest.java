package dev.pinwheel.etcd.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ChannelTest extends ChannelFixture {
    private static final String NO_SERVERS = "UNAVAILABLE: found no usable entry under services/shop/ in etcd";

    @ParameterizedTest
    @ValueSource(strings = {"pick_first", "round_robin"})
    void lastServerUnregisters_channelStopsCallingIt(String policy) throws IOException {
        ManagedChannel channel = channel(policy);
        awaitResponses(channel, NO_SERVERS);
        String first = register("a");
        awaitResponses(channel, "a");

        etcd.kv().delete(first);
        awaitResponses(channel, NO_SERVERS);

        register("b");
        awaitResponses(channel, "b");
    }

    @Test
    void nestedService_getsNoCalls() throws IOException {
        int port = serve("staging", InsecureServerCredentials.create());
        etcd.kv().put(EtcdNameResolverProvider.entry(SHOP + "/staging", "127.0.0.1:" + port));
        ManagedChannel channel = channel("round_robin");
        awaitResponses(channel, NO_SERVERS);

        register("a");

        awaitResponses(channel, "a");
    }

    @Test
    void afterHavingNoServers_channelKeepsItsServiceConfig() throws IOException {
        ManagedChannel channel = open(Grpc.newChannelBuilder("etcd:///" + SHOP, InsecureChannelCredentials.create())
                .defaultServiceConfig(Map.of("loadBalancingPolicy", "round_robin")));
        String first = register("a");
        awaitResponses(channel, "a");
        etcd.kv().delete(first);
        awaitResponses(channel, NO_SERVERS);

        register("b");
        register("c");

        awaitResponses(channel, "b", "c");
    }

    @Test
    void idleChannel_closesItsWatch_andFindsNewServersLater() throws IOException {
        ManagedChannel channel = channel("round_robin");
        awaitResponses(channel, NO_SERVERS);
        awaitWatches(1);

        channel.enterIdle();
        awaitWatches(0);
        register("a");

        assertThat(call(channel)).isEqualTo("a");
    }

    @Test
    void shutdown_closesTheWatch() {
        ManagedChannel channel = channel("pick_first");
        awaitResponses(channel, NO_SERVERS);
        awaitWatches(1);

        channel.shutdown();

        awaitWatches(0);
    }

    @Test
    void clientIsClosed_callsSaySo() {
        ManagedChannel channel = channel("pick_first");
        awaitResponses(channel, NO_SERVERS);

        etcd.close();

        awaitResponses(channel, "UNAVAILABLE: cannot read services/shop/ from etcd, because the etcd client is closed");
    }

    @ParameterizedTest
    @CsvSource({"shop, true", "shop.example.com, false"})
    void tls_verifiesTheServiceName_unlessOverridden(String certified, boolean isAccepted) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create();
        Identity identity = authority.issue(CertificateSpec.server(certified));
        register(serve(
                "a",
                TlsServerCredentials.create(
                        new ByteArrayInputStream(identity.certificatePem().getBytes(UTF_8)),
                        new ByteArrayInputStream(identity.privateKeyPem().getBytes(UTF_8)))));
        ManagedChannelBuilder<?> builder = Grpc.newChannelBuilder(
                "etcd:///" + SHOP,
                TlsChannelCredentials.newBuilder()
                        .trustManager(authority.trustManager())
                        .build());

        assertThat(call(open(builder))).startsWith(isAccepted ? "a" : "UNAVAILABLE");
        assertThat(call(open(builder.overrideAuthority(certified)))).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd://services/shop", "etcd:///", "etcd:///shop/"})
    void invalidTarget_isRejected(String target) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())))
                .withMessageContaining("etcd:///services/shop");
    }

    @Test
    void targetsWithoutAScheme_stillUseDns() {
        assertThat(NameResolverRegistry.getDefaultRegistry().asFactory().getDefaultScheme())
                .isEqualTo("dns");
    }

    private void awaitWatches(int count) {
        await().atMost(PATIENCE).until(() -> etcd.clientStats().watches() == count);
    }
}
