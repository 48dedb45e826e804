package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests writes that receive no response from an otherwise healthy member (F20). */
class SlowWriteTest {
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    private final FakeMember member = new FakeMember();
    private final FakeNetwork network = new FakeNetwork(
            _ -> request -> FakeMember.is(request, "Put") ? ScriptedTransport.silence() : member.apply(request));

    @Test
    void healthyMember_isAwaitedUntilDeadline() {
        try (EtcdClient client = network.client("http://a:1").deadline(DEADLINE).build()) {
            client.kv().get("k");
            assertTakes(
                    3_000,
                    () -> assertThatThrownBy(() -> client.kv().put("k", "v"))
                            .isInstanceOf(DeadlineExceededException.class));
        }
    }

    @Test
    void responseTimeoutOfTheUser_endsTheWait() {
        EtcdClient.Builder builder = network.client("http://a:1").responseTimeout(Duration.ofSeconds(1));
        try (EtcdClient client = builder.build()) {
            client.kv().get("k");
            assertTakes(
                    1_000,
                    () -> assertInDoubt(
                            client.async().kv().put("k", "v"), "timed out after 1 s waiting for response headers"));
        }
    }

    @Test
    void newTerm_endsTheWaitWithoutRepetition() {
        try (EtcdClient client = network.client("http://a:1", "http://b:1").build()) {
            client.kv().get("k");
            CompletableFuture<?> write = client.async().kv().put("k", "v");
            await().until(() -> member.count("MemberList") > 2);
            member.term = 3;
            assertInDoubt(write, "an election");
        }
        assertThat(network.transport().sent())
                .filteredOn(request -> FakeMember.is(request, "Put"))
                .hasSize(1);
    }

    @Test
    void electionRightAfterSending_endsTheWaitAfterTwoSeconds() {
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().get("k");
            member.term = 3;
            assertTakes(2_000, () -> assertInDoubt(client.async().kv().put("k", "v"), "an election"));
        }
    }

    @Test
    void memberWithoutLeader_isAwaitedUntilDeadline() {
        try (EtcdClient client = network.client("http://a:1").deadline(DEADLINE).build()) {
            client.kv().get("k");
            member.refusal = "etcdserver: no leader";
            assertTakes(3_000, () -> assertInDoubt(client.async().kv().put("k", "v"), "within the deadline"));
        }
    }

    @Test
    void writesAfterAnElection_areAwaitedAgain() {
        try (EtcdClient client = network.client("http://a:1").deadline(DEADLINE).build()) {
            client.kv().get("k");
            member.term = 3;
            assertInDoubt(client.async().kv().put("k", "v"), "an election");
            assertTakes(
                    3_000,
                    () -> assertThatThrownBy(() -> client.kv().put("k", "v"))
                            .isInstanceOf(DeadlineExceededException.class));
        }
    }

    private void assertInDoubt(CompletableFuture<?> write, String reason) {
        assertThatThrownBy(() -> join(write))
                .cause()
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        ClusterException.class,
                        failed -> assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN));
    }
}
