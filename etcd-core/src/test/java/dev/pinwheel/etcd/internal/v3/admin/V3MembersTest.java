package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EndpointSelection;
import dev.pinwheel.etcd.NoLeaderException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.junit.jupiter.api.Test;

/** Tests v3 membership calls that take more than one request, or interpret an error. */
class V3MembersTest {
    private static final Reaction DONE =
            new Reaction.Grpc("\0\0\0\0\0".getBytes(ISO_8859_1), Headers.of("grpc-status", "0"));

    private static final Reaction MEMBER_A = new Reaction.Grpc(
            "\0\0\0\0\20\22\16\10\1\"\12http://a:1".getBytes(ISO_8859_1), Headers.of("grpc-status", "0"));

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @Test
    void moveLeader_findsTheLeader() {
        Reaction notLeader = grpcError(9, "etcdserver: not leader");
        etcd.transport().on("a", notLeader).on("b", notLeader).on("c", DONE);
        try (EtcdClient client = etcd.client()) {
            client.members().moveLeader("1f");
        }
        assertThat(etcd.transport().hosts()).containsExactly("a", "b", "c");
    }

    @Test
    void leader_duringALongElection_isMissing() {
        etcd.transport().onAny(_ -> grpcError(14, "etcdserver: no leader"));
        try (EtcdClient client = etcd.client()) {
            assertThatThrownBy(client.members()::leader)
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("Retry once the cluster has elected one");
        }
    }

    @Test
    void leader_whenTheCredentialsSupplierFails_namesTheSupplier() {
        etcd.transport().onAny(_ -> grpcError(3, "etcdserver: user name is empty"));
        EtcdClient.Builder builder = etcd.builder().credentialsFrom(() -> {
            throw new IllegalStateException("the vault is sealed");
        });
        try (EtcdClient client = builder.build()) {
            assertThatThrownBy(client.members()::leader)
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("credentialsFrom");
        }
    }

    @Test // C16
    void promote_repeatedByAFollower_succeedsWithoutAskingAgain() {
        etcd.transport().onAny(_ -> grpcError(9, "etcdserver: can only promote a learner member"));
        try (EtcdClient client = etcd.client()) {
            client.members().promote("1f");
        }
        assertThat(etcd.transport().hosts()).containsExactly("a");
    }

    @Test // C2
    void syncWithoutLeader_fails() {
        etcd.transport().onAny(request -> switch (request.uri().getPath()) {
            case "/etcdserverpb.Cluster/MemberList" -> MEMBER_A;
            case "/etcdserverpb.Maintenance/Status" -> grpcError(14, "etcdserver: no leader");
            default -> etcd.answer(request);
        });
        try (EtcdClient client =
                etcd.builder().endpointSelection(EndpointSelection.LEADER).build()) {
            assertThatThrownBy(client::sync)
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("so the endpoints were not changed");
        }
    }
}
