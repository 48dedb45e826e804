package dev.pinwheel.etcd.embedded;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how the cluster behaves between losing its leader and electing a new one. */
@Timeout(60)
final class LeaderLossTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final Http http = new Http();
    private final EmbeddedEtcd etcd = EmbeddedEtcd.builder()
            .members(3)
            .followerLag(Duration.ZERO)
            .requestTimeout(Duration.ofMillis(100))
            .electionTimeout(LONG)
            .start();
    private final EmbeddedMember leader = etcd.members().get(0);
    private final EmbeddedMember follower = etcd.members().get(1);
    private final EmbeddedMember third = etcd.members().get(2);

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void firstMember_leads() throws Exception {
        assertThat(etcd.leader()).hasValue(leader);
        assertThat(etcd.members()).filteredOn(EmbeddedMember::isLeader).containsExactly(leader);
        assertThat(http.ask(follower.uri(), "/v2/stats/self").body())
                .contains("\"state\":\"StateFollower\"", "\"leader\":\"1d0fae3be00001\"");
        assertThat(http.ask(leader.uri(), "/v2/stats/leader").statusCode()).isEqualTo(200);
        assertThat(http.ask(follower.uri(), "/v2/stats/leader").statusCode()).isEqualTo(403);
    }

    @Test
    void becomeLeader_losesNoWrites() throws Exception {
        third.becomeLeader();
        third.becomeLeader();

        assertThat(etcd.leader()).hasValue(third);
        assertThat(leader.isLeader()).isFalse();
        HttpResponse<String> write = http.put(leader.uri(), "/k", "value=x");
        assertThat(write.statusCode()).isEqualTo(201);
        assertThat(write.headers().firstValue("X-Raft-Term")).hasValue("3");
        assertThat(http.ask(leader.uri(), "/v2/members/leader").body()).contains("\"name\":\"m3\"");
    }

    @Test
    void becomeLeader_withoutQuorum_fails() {
        follower.isolate();

        assertThatIllegalStateException()
                .isThrownBy(follower::becomeLeader)
                .withMessage("member m2 cannot become the leader: it is not running or has no quorum."
                        + " Call restart(), resume() or heal() first");
    }

    @Test
    void writeDuringElection_isLost_nextOneIsNot() throws Exception {
        leader.kill();
        assertThat(etcd.leader()).isEmpty();
        assertThat(http.ask(follower.uri(), "/v2/members/leader").body())
                .as("the old leader is still believed in")
                .contains("\"name\":\"m1\"");
        CompletableFuture<HttpResponse<String>> lost = http.putLater(follower.uri(), "/lost", "value=x");
        assertThat(lost.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                .isEqualTo(500);

        third.becomeLeader();

        assertThat(http.put(follower.uri(), "/k", "value=x").statusCode()).isEqualTo(201);
        assertThat(http.get(follower.uri(), "/lost").statusCode()).isEqualTo(404);
    }

    @Test
    @Tag("slow")
    void isolatedLeader_reportsItselfAsLeader_butUnhealthy() throws Exception {
        leader.isolate();

        assertThat(leader.isLeader()).isTrue();
        assertThat(etcd.leader()).isEmpty();
        assertThat(http.ask(leader.uri(), "/v2/stats/self").body()).contains("\"state\":\"StateLeader\"");
        assertThat(http.ask(leader.uri(), "/v2/stats/leader").statusCode()).isEqualTo(200);
        assertThat(http.ask(leader.uri(), "/v2/members/leader").statusCode()).isEqualTo(200);
        HttpResponse<String> health = http.ask(leader.uri(), "/health");
        assertThat(health.statusCode()).isEqualTo(503);
        assertThat(health.body()).startsWith("{\"health\":\"false\"");
    }

    @Test
    void writeAtIsolatedLeader_isAppliedAfterHeal() throws Exception {
        leader.isolate();
        assertThat(http.put(leader.uri(), "/late", "value=x").statusCode()).isEqualTo(500);
        assertThat(http.get(leader.uri(), "/late").statusCode()).isEqualTo(404);

        leader.heal();

        assertThat(http.get(third.uri(), "/late").statusCode()).isEqualTo(200);
    }

    @Test
    void writeAtIsolatedLeader_isLostAfterElection() throws Exception {
        leader.isolate();
        assertThat(http.put(leader.uri(), "/lost", "value=x").statusCode()).isEqualTo(500);
        follower.becomeLeader();

        leader.heal();
        leader.becomeLeader();

        assertThat(http.get(leader.uri(), "/lost?quorum=true").statusCode()).isEqualTo(404);
    }

    @Test
    void writeForwardedToPausedLeader_isAppliedAfterResume() throws Exception {
        leader.pause();
        assertThat(http.put(follower.uri(), "/late", "value=x").statusCode()).isEqualTo(500);

        leader.resume();

        assertThat(http.get(third.uri(), "/late").statusCode()).isEqualTo(200);
    }

    @Test
    void waitingWrite_getsResponseWhenLeaderReturns() throws Exception {
        try (EmbeddedEtcd patient = EmbeddedEtcd.builder()
                .members(3)
                .requestTimeout(LONG)
                .electionTimeout(LONG)
                .start()) {
            EmbeddedMember first = patient.members().get(0);
            first.isolate();
            CompletableFuture<HttpResponse<String>> write = http.putLater(first.uri(), "/k", "value=x");
            // Make a round trip on another connection, so that the member handles the write before it is healed.
            http.get(first.uri(), "/k");

            first.heal();

            assertThat(write.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                    .isEqualTo(201);
        }
    }

    @Test
    void writeWithoutLeader_isAppliedByNextLeader() throws Exception {
        try (EmbeddedEtcd patient = EmbeddedEtcd.builder()
                .members(3)
                .requestTimeout(LONG)
                .electionTimeout(Duration.ofMillis(1))
                .start()) {
            EmbeddedMember survivor = patient.members().get(1);
            patient.members().get(0).kill();
            patient.members().get(2).kill();
            await().until(() -> http.ask(survivor.uri(), "/v2/members/leader").statusCode() == 503);
            CompletableFuture<HttpResponse<String>> write = http.putLater(survivor.uri(), "/k", "value=x");
            http.get(survivor.uri(), "/k");

            patient.members().get(2).restart();

            assertThat(write.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                    .isEqualTo(201);
        }
    }

    @Test
    void singleMember_leadsAtOnceAfterRestart() throws Exception {
        try (EmbeddedEtcd single = EmbeddedEtcd.builder().electionTimeout(LONG).start()) {
            EmbeddedMember member = single.members().get(0);
            member.kill();
            member.restart();

            assertThat(http.put(member.uri(), "/k", "value=x").statusCode()).isEqualTo(201);
        }
    }

    @Test
    void timeouts_mustBePositive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedEtcd.builder().requestTimeout(Duration.ZERO))
                .withMessage("requestTimeout must be positive: PT0S");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedEtcd.builder().electionTimeout(Duration.ofMillis(-1)))
                .withMessage("electionTimeout must be positive: PT-0.001S");
    }
}
