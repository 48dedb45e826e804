package dev.pinwheel.etcd.embedded.api.v3;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that a malformed message fails only its own call, and the server keeps running. */
final class MalformedMessagesTest {
    private static final List<String> METHODS = List.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Txn",
            "etcdserverpb.KV/Compact",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseRevoke",
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Auth/UserAdd",
            "etcdserverpb.Auth/RoleGrantPermission",
            "etcdserverpb.Cluster/MemberAdd",
            "etcdserverpb.Maintenance/Alarm",
            "v3lockpb.Lock/Unlock",
            "v3electionpb.Election/Proclaim",
            "grpc.health.v1.Health/Check");

    private final EmbeddedEtcd etcd =
            EmbeddedEtcd.builder().requestTimeout(Waits.LIMIT).start();
    private final V3Client client = new V3Client(etcd.endpoints().get(0));

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void randomBytes_endOnlyTheirCall() throws IOException {
        Random random = new Random(7);
        for (int i = 0; i < 300; i++) {
            byte[] message = new byte[random.nextInt(20)];
            random.nextBytes(message);
            String method = METHODS.get(i % METHODS.size());
            V3Client.Answer answer = client.call(method, message);
            assertThat(answer.status()).as("%s %s", method, message).isPresent();
            assertThat(answer.status().get().message()).doesNotContain("please report");
        }
        assertThat(client.call("etcdserverpb.Maintenance/Status", new byte[0]).code())
                .isZero();
    }

    @Test
    void deeplyNestedTransaction_isRefused() throws IOException {
        byte[] message = {};
        for (int depth = 0; depth < 5_000; depth++) {
            byte[] inner = message;
            message = ProtoWriter.encode(
                    transaction -> transaction.message(2, operation -> operation.item(4, Bytes.of(inner))));
        }
        assertThat(client.call("etcdserverpb.KV/Txn", message).code()).isEqualTo(3);
    }

    @Test
    void messagesThatHaveToWait_areLimited() throws IOException {
        etcd.members().get(0).holdBack();
        byte[] renewal = ProtoWriter.encode(request -> request.number(1, 7).item(9, "x".repeat(1 << 20)));
        try (TestCall write = TestCall.open(etcd.endpoints().get(0), V3Client.PUT, Map.of());
                TestCall renewals =
                        TestCall.open(etcd.endpoints().get(0), "etcdserverpb.Lease/LeaseKeepAlive", Map.of())) {
            write.send(ProtoWriter.encode(request -> request.item(1, "k")));
            await().until(() ->
                    !etcd.journal().entries(Requests.path("/" + V3Client.PUT)).isEmpty());
            assertThat(write.next(Duration.ofMillis(100))).isEmpty();
            for (int i = 0; i < 20; i++) {
                renewals.send(renewal);
            }
            assertThat(renewals.next(V3Client.LONG).flatMap(TestCall.Received::status))
                    .map(GrpcStatus::code)
                    .contains(8);
        }
    }
}
