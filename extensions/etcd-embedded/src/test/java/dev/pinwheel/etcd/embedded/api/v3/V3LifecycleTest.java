package dev.pinwheel.etcd.embedded.api.v3;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests v3 calls and open streams while members fail, restart or join the cluster. */
final class V3LifecycleTest {
    private final EmbeddedEtcd etcd = EmbeddedEtcd.builder()
            .members(3)
            .electionTimeout(Duration.ofMillis(200))
            .requestTimeout(V3Client.LONG)
            .start();
    private final EmbeddedMember last = etcd.members().get(2);
    private final V3Client first = new V3Client(etcd.endpoints().get(0));

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void memberIsHealed_watchGetsMissedEvents() throws IOException {
        try (TestCall watch = new V3Client(last.uri()).watch("k", Map.of())) {
            last.isolate();
            assertThat(first.put("k", "1").code()).isZero();
            assertThat(watch.next(Duration.ofMillis(300))).isEmpty();
            last.heal();
            assertThat(watch.next(V3Client.LONG).orElseThrow().message()).isPresent();
        }
    }

    @Test
    void memberIsIsolated_streamThatNeedsLeaderEnds() throws IOException {
        try (TestCall watch = new V3Client(last.uri()).watch("k", Map.of("hasleader", "true"))) {
            last.isolate();
            assertThat(watch.next(V3Client.LONG).orElseThrow().status())
                    .contains(new GrpcStatus(14, "etcdserver: no leader"));
        }
    }

    @Test
    void memberIsKilled_waitingLockKeepsItsPlace() throws IOException {
        for (int lease = 1; lease <= 2; lease++) {
            long id = lease;
            first.call(
                    "etcdserverpb.Lease/LeaseGrant",
                    request -> request.number(1, 100).number(2, id));
        }
        first.call("v3lockpb.Lock/Lock", request -> request.item(1, "lock").number(2, 1));
        try (TestCall waiting = TestCall.open(last.uri(), "v3lockpb.Lock/Lock", Map.of())) {
            waiting.send(ProtoWriter.encode(request -> request.item(1, "lock").number(2, 2)));
            await().until(() -> first.count("lock/2") == 1);
            last.kill();
            assertThat(waiting.next(V3Client.LONG).orElseThrow().status()).isPresent();
            assertThat(first.count("lock/2")).isEqualTo(1);
        }
    }

    @Test
    void memberIsIsolated_writeTimesOut() throws IOException {
        try (EmbeddedEtcd impatient = EmbeddedEtcd.builder()
                .members(3)
                .requestTimeout(Duration.ofMillis(100))
                .start()) {
            EmbeddedMember isolated = impatient.members().get(2);
            isolated.isolate();

            GrpcStatus status =
                    new V3Client(isolated.uri()).put("k", "1").status().orElseThrow();

            assertThat(status.code()).isIn(4, 14);
        }
    }

    @Test
    void memberIsRestarted_streamsEndAndDataRemains() throws IOException {
        assertThat(first.put("k", "1").code()).isZero();
        // Wait until the member has applied the put, so that the watch below doesn't receive it.
        assertThat(new V3Client(last.uri()).count("k")).isEqualTo(1);
        try (TestCall watch = new V3Client(last.uri()).watch("k", Map.of())) {
            last.kill();
            assertThat(watch.next(V3Client.LONG).orElseThrow().status()).isPresent();
        }
        last.restart();
        assertThat(new V3Client(last.uri()).get("k")).isEqualTo("1");
    }

    @Test
    void memberShutsDown_openWatchGoesOnUntilKill() throws IOException {
        try (TestCall watch = first.watch("k", Map.of())) {
            etcd.members().get(0).shutDown();
            assertThat(etcd.leader())
                    .isPresent()
                    .get()
                    .isNotEqualTo(etcd.members().get(0));
            assertThat(new V3Client(last.uri()).put("k", "1").code()).isZero();
            assertThat(watch.next(V3Client.LONG).orElseThrow().message()).isPresent();
            etcd.members().get(0).kill();
            assertThat(watch.next(V3Client.LONG).orElseThrow().status()).isPresent();
        }
        etcd.members().get(0).restart();
        assertThat(first.put("k", "2").code()).isZero();
    }

    @Test
    void addedLearner_isPromotedAfterItsStart() throws IOException {
        assertThat(first.put("k", "1").code()).isZero();
        V3Client.Answer added = first.call(
                "etcdserverpb.Cluster/MemberAdd",
                request -> request.item(1, "http://127.0.0.1:1").flag(2, true));
        assertThat(added.code()).isZero();
        EmbeddedMember learner = etcd.startAdded();
        V3Client client = new V3Client(learner.uri());
        assertThat(client.get("k")).isEqualTo("1");
        assertThat(client.put("k", "2").status())
                .contains(new GrpcStatus(9, "etcdserver: rpc not supported for learner"));
        assertThat(promote(idOfAddedMember(added)).code()).isZero();
        assertThat(client.put("k", "2").code()).isZero();
        learner.becomeLeader();
        assertThat(etcd.leader()).contains(learner);
    }

    @Test
    void leaderShutsDown_learnerIsNextInLine_handsOverToAVoter() throws IOException {
        try (EmbeddedEtcd grown = EmbeddedEtcd.start(1)) {
            EmbeddedMember leader = grown.members().get(0);
            V3Client client = new V3Client(leader.uri());
            client.call(
                    "etcdserverpb.Cluster/MemberAdd",
                    request -> request.item(1, "http://127.0.0.1:1").flag(2, true));
            grown.startAdded();
            client.call("etcdserverpb.Cluster/MemberAdd", request -> request.item(1, "http://127.0.0.1:2"));
            EmbeddedMember voter = grown.startAdded();
            leader.becomeLeader();

            leader.shutDown();

            assertThat(grown.leader()).contains(voter);
        }
    }

    private V3Client.Answer promote(long id) throws IOException {
        return first.call("etcdserverpb.Cluster/MemberPromote", request -> request.number(1, id));
    }

    private static long idOfAddedMember(V3Client.Answer answer) {
        return new ProtoMessage(answer.messages().get(0)).message(2).number(1);
    }
}
