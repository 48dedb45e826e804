package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.SlowScenarios;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the client fails over from a partitioned member whose auth or membership data is stale (F13.14, K4.1). */
class StaleRejectionTest extends SlowScenarios {
    private static final byte[] TOKEN = {0, 0, 0, 0, 3, 2 << 3 | 2, 1, 't'};

    @ParameterizedTest
    @CsvSource({"3, revision of auth store is old", "16, invalid auth token"})
    void serializableGet_whenPartitionedMemberRejectsNewToken_failsOver(int code, String reason) {
        try (EtcdClient client = warm(builder(ABC).credentials("ann", "secret"))) {
            servers = (host, request) -> {
                if (!host.equals("a")) {
                    return healthy(request);
                }
                return request.headers().first("hasleader").isPresent()
                        ? grpcError(14, "etcdserver: no leader")
                        : grpcError(code, "etcdserver: " + reason);
            };

            client.kv().get(Get.key("k").serializable());

            assertThat(client.endpoints().get(0)).hasHost("b");
        }
    }

    @Test
    void serializableGet_whileRolesChangeAndAnotherMemberIsDown_staysAndSucceeds() {
        try (EtcdClient client = warm(builder(ABC).credentials("ann", "secret"))) {
            servers = (host, request) -> {
                if (host.equals("c")) {
                    return refuse();
                }
                return FakeMember.is(request, "Range") && elapsed().toSeconds() < 5
                        ? grpcError(3, "etcdserver: revision of auth store is old")
                        : healthy(request);
            };

            client.kv().get(Get.key("k").serializable());

            assertThat(client.endpoints().get(0)).hasHost("a");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /v2/keys/foo, 401, b",
        "GET, /v2/auth/users, 200, b",
        "GET, /v2/members, 200, b",
        "PUT, /v2/auth/enable, 409, b",
        "PUT, /v2/auth/roles/new, 404, b",
        "PUT, /v2/keys/foo, 200, a",
        "GET, /version, 200, a"
    })
    void v2Response_causesQuorumProbes_onlyIfItMayBeStale(String method, String path, int status, String finalHost) {
        ScriptedTransport transport = new ScriptedTransport()
                .onPath("a", path, etcd(status, "{}"))
                .onPath("b", path, etcd(200, "{}"))
                .onPath("a", "/health", text(503, "text/plain", "{\"health\":\"false\"}"))
                .onPath("b", "/health", text(200, "text/plain", "{\"health\":\"true\"}"));
        try (EtcdV2Client client = ScriptedClients.clientOf(transport, "a", "b")
                .credentials("ann", "secret")
                .quorumProbeInterval(ofSeconds(2))
                .build()) {
            for (int i = 0; i < 8; i++) {
                var _ = client.call(RawRequest.of(method, path));
                pass(ofMillis(500));
            }

            assertThat(client.endpoints().get(0)).hasHost(finalHost);
        }
    }

    private Reaction healthy(HttpRequest request) {
        return FakeMember.is(request, "Authenticate")
                ? new Reaction.Grpc(TOKEN, Headers.of("grpc-status", "0"))
                : member.apply(request);
    }
}
