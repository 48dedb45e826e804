package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tests.support.InterceptingTransport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that custom headers are sent to cluster members, but never leak to other servers or into error messages
 * (K1.2).
 */
class CustomHeadersTest {
    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);

    private final List<HttpRequest> sent = new CopyOnWriteArrayList<>();
    private final EtcdClient.Builder builder = EtcdClient.builder()
            .endpoints(cluster.endpoints().subList(0, 1))
            .transport(new Recorder())
            .header("x-api-key", "replaced")
            .header("X-Api-Key", "hush+1\n");

    @Test
    void everyKindOfRequest_carriesTheHeaders_butDoesNotPrintThem() {
        try (EtcdClient admin = builder.build()) {
            admin.auth().users().add("root", "pw");
            admin.auth().roles().add("root");
            admin.auth().users().grant("root", "root");
            admin.auth().enable();
        }
        sent.clear();
        try (EtcdClient etcd = builder.credentials("root", "pw")
                .header("Authorization", "Bearer hush2")
                .build()) {
            etcd.kv().mirror(KeyRange.prefix("a")).close();
            etcd.health();
            var _ = etcd.leases().register(Put.of("a", "1"), Duration.ofSeconds(3));

            await().untilAsserted(() -> assertThat(sent)
                    .extracting(request -> request.uri().getPath().replaceAll(".*/", ""))
                    .contains("Authenticate", "Range", "Status", "Watch", "LeaseKeepAlive"));
        }

        assertThat(sent).allSatisfy(request -> {
            assertThat(request.headers().all("x-api-key")).containsExactly("hush+1");
            assertThat(request.headers().all("authorization")).containsExactly("Bearer hush2");
            assertThat(request.toString()).doesNotContain("hush");
        });
    }

    @Test
    void namedMemberAndSyncCandidates_receiveTheHeaders() {
        try (EtcdClient etcd = builder.build()) {
            etcd.maintenance().status(cluster.endpoints().get(1));
            etcd.sync();
        }

        assertThat(cluster.endpoints())
                .allSatisfy(member -> assertThat(sentTo(member)).isNotEmpty().allMatch(CustomHeadersTest::hasKey));
    }

    @Test
    void namedMemberIsSlow_itsProbesCarryTheHeaders() {
        URI member = cluster.endpoints().get(1);
        cluster.members().get(1).pause();
        try (EtcdClient etcd = builder.build()) {
            var _ = CompletableFuture.runAsync(() -> etcd.maintenance().defragment(member));
            awaitProbeOf(member);

            assertThat(sentTo(member)).allMatch(CustomHeadersTest::hasKey);
        }
    }

    @Test
    void healthOfAnotherServer_omitsTheHeaders_evenIfAnEarlierCallTrustedIt() {
        URI other = cluster.endpoints().get(1);
        try (EtcdClient etcd = builder.build()) {
            etcd.maintenance().status(other);
            etcd.health(other);

            assertThat(sentTo(other)).anyMatch(request -> !hasKey(request));
        }
    }

    @Test
    void serverOutsideTheCluster_neverReceivesTheHeaders() {
        try (EmbeddedEtcd other = EmbeddedEtcd.start(1);
                EtcdClient etcd = builder.build()) {
            URI stranger = other.endpoints().get(0);
            etcd.maintenance().status(stranger);
            etcd.health(stranger);

            // A slow call makes the client probe its server.
            other.members().get(0).pause();
            var _ = CompletableFuture.runAsync(() -> etcd.maintenance().defragment(stranger));
            awaitProbeOf(stranger);

            assertThat(sentTo(stranger)).noneMatch(CustomHeadersTest::hasKey);
        }
    }

    static List<Fault> rejections() {
        String text = "bad keys hush+1 and hush2";
        return List.of(Fault.answer(403, text), Fault.status(7, text), Fault.status(13, text), Fault.status(16, text));
    }

    @ParameterizedTest
    @MethodSource("rejections")
    void gatewayRepeatsTheValues_exceptionMasksThem(Fault rejection) {
        cluster.faults()
                .always()
                .matching(Requests.path("/etcdserverpb.KV/Put"))
                .inject(rejection);
        try (EtcdClient etcd = builder.header("Authorization", "Bearer hush2").build()) {
            assertThatThrownBy(() -> etcd.kv().put("a", "1"))
                    .hasMessageContaining("bad keys *** and ***")
                    .hasMessageNotContaining("hush");
        }
    }

    @Test
    void gatewayRepeatsAValueToAWatch_exceptionMasksIt() {
        // Use "not found", which fails the watch immediately. The client would retry an unrecognized error ten times.
        cluster.faults()
                .always()
                .matching(Requests.path("/etcdserverpb.Watch/Watch"))
                .inject(Fault.status(7, "key hush+1 not found"));
        try (EtcdClient etcd = builder.build()) {
            assertThatThrownBy(() -> etcd.kv().watch(KeyRange.key("a")).next())
                    .hasMessageContaining("key *** not found");
        }
    }

    @Test
    void shortValue_isNotMaskedInsideOtherWords() {
        cluster.faults()
                .always()
                .matching(Requests.path("/etcdserverpb.KV/Put"))
                .inject(Fault.status(5, "Key%20long-hush gives 404: canary=no not found"));
        builder.header("x-canary", "no").header("x-shard", "0").header("x-key", "Key long-hush");
        try (EtcdClient etcd = builder.build()) {
            assertThatThrownBy(() -> etcd.kv().put("a", "1"))
                    .hasMessageContaining("404: canary=*** not found")
                    .hasMessageNotContaining("hush")
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.reason()).isEqualTo(RefusedException.Reason.NOT_FOUND));
        }
    }

    @Test
    void valueThatOccursInAnEtcdError_doesNotChangeItsReason() {
        cluster.faults()
                .always()
                .matching(Requests.path("/etcdserverpb.KV/Put"))
                .inject(Fault.status(8, "etcdserver: mvcc: database space exceeded"));
        try (EtcdClient etcd = builder.header("x-route", "database").build()) {
            assertThatThrownBy(() -> etcd.kv().put("a", "1"))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.reason()).isEqualTo(RefusedException.Reason.OUT_OF_SPACE));
        }
    }

    @ParameterizedTest
    @CsvSource({"Token, hush", "grpc-timeout, hush", "Accept, hush", "'x-key: hush', a", "x-key, hush€", "x-key, ''"})
    void invalidHeader_isRejectedWithoutShowingItsValue(String name, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.header(name, value))
                .withMessageNotContaining("hush");
    }

    private void awaitProbeOf(URI endpoint) {
        await().atMost(Duration.ofSeconds(30))
                .until(() -> sentTo(endpoint).stream()
                        .anyMatch(request ->
                                request.headers().first("pinwheel-probe").isPresent()));
    }

    private List<HttpRequest> sentTo(URI endpoint) {
        return sent.stream()
                .filter(request -> request.uri().getPort() == endpoint.getPort())
                .toList();
    }

    private static boolean hasKey(HttpRequest request) {
        return request.headers().first("x-api-key").isPresent();
    }

    private final class Recorder extends InterceptingTransport {
        Recorder() {
            super("jdk");
        }

        @Override
        protected void intercept(
                Transport real, HttpRequest request, ResponseListener listener, Consumer<ResponseListener> proceed) {
            sent.add(request);
            proceed.accept(listener);
        }
    }
}
