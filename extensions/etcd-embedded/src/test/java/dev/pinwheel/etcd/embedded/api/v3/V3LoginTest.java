package dev.pinwheel.etcd.embedded.api.v3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests logins and auth tokens during member failures. */
final class V3LoginTest {
    private static final String AUTH = "etcdserverpb.Auth/";
    private static final Content ROOT = request -> request.text(1, "root").text(2, "root");

    @AutoClose
    private final EmbeddedEtcd etcd = EmbeddedEtcd.builder()
            .members(3)
            .electionTimeout(Duration.ofMinutes(10))
            .start();

    private final EmbeddedMember leader = etcd.members().get(0);
    private final EmbeddedMember follower = etcd.members().get(1);

    @BeforeEach
    void enableAuth() throws IOException {
        V3Client client = new V3Client(leader.uri());
        client.call(AUTH + "RoleAdd", request -> request.text(1, "root"));
        client.call(AUTH + "UserAdd", ROOT);
        client.call(AUTH + "UserGrantRole", ROOT);
        assertThat(client.call(AUTH + "AuthEnable", _ -> {}).code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartedMember_rejectsOnlyTokensFromBeforeItStopped(boolean isGraceful) throws IOException {
        String before = logIn(follower);
        if (isGraceful) {
            follower.shutDown();
        }
        follower.kill();
        String meanwhile = logIn(leader);
        follower.restart();

        assertThat(read(follower, before)).isEqualTo(new GrpcStatus(16, "etcdserver: invalid auth token"));
        assertThat(read(leader, before).code()).isZero();
        assertThat(read(follower, meanwhile).code()).isZero();
        assertThat(read(follower, logIn(follower)).code()).isZero();
    }

    @Test
    void loginAndLinearizableMemberList_duringElection_failWhenThereIsANewLeader() throws IOException {
        Map<String, String> token = Map.of("token", logIn(follower));
        leader.kill();
        try (TestCall login = start(follower, AUTH + "Authenticate", Map.of(), ROOT);
                TestCall list =
                        start(follower, "etcdserverpb.Cluster/MemberList", token, request -> request.flag(1, true))) {
            login.awaitServer();
            list.awaitServer();
            follower.becomeLeader();

            GrpcStatus leaderChanged = new GrpcStatus(14, "etcdserver: leader changed");
            assertThat(status(login)).isEqualTo(leaderChanged);
            assertThat(status(list)).isEqualTo(leaderChanged);
        }
    }

    @Test
    void login_duringShortPartition_checksThePasswordOnceHealed() throws IOException {
        Content wrongPassword = request -> request.text(1, "root").text(2, "wrong");
        follower.isolate();
        try (TestCall valid = start(follower, AUTH + "Authenticate", Map.of(), ROOT);
                TestCall invalid = start(follower, AUTH + "Authenticate", Map.of(), wrongPassword)) {
            valid.awaitServer();
            invalid.awaitServer();
            follower.heal();

            assertThat(status(valid).code()).isZero();
            assertThat(status(invalid))
                    .isEqualTo(new GrpcStatus(3, "etcdserver: authentication failed, invalid user ID or password"));
        }
    }

    @Test
    void login_atHeldBackMember_succeeds() throws IOException {
        follower.holdBack();
        etcd.members().get(2).becomeLeader(); // Adds a log entry that the follower does not apply.

        assertThat(read(follower, logIn(follower)).code()).isZero();
    }

    private static String logIn(EmbeddedMember member) throws IOException {
        V3Client.Answer answer = new V3Client(member.uri()).call(AUTH + "Authenticate", ROOT);
        assertThat(answer.code()).isZero();
        return new ProtoMessage(answer.messages().get(0)).text(2);
    }

    private static GrpcStatus read(EmbeddedMember member, String token) throws IOException {
        Content serializable = request -> request.item(1, "k").flag(7, true);
        try (TestCall call = start(member, V3Client.RANGE, Map.of("token", token), serializable)) {
            return status(call);
        }
    }

    private static TestCall start(EmbeddedMember member, String method, Map<String, String> metadata, Content request)
            throws IOException {
        TestCall call = TestCall.open(member.uri(), method, metadata);
        call.send(ProtoWriter.encode(request));
        call.finish();
        return call;
    }

    private static GrpcStatus status(TestCall call) throws IOException {
        TestCall.Received next = call.next(V3Client.LONG).orElseThrow();
        return next.status().isPresent() ? next.status().get() : status(call);
    }
}
