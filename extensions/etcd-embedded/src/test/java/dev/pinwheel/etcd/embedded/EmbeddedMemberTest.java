package dev.pinwheel.etcd.embedded;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.wire.server.RawClient;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what clients see when a member is killed, restarted, paused or resumed. */
final class EmbeddedMemberTest {
    private static final int A_WHILE_MILLIS = 100;

    private final Http http = new Http();
    private final EmbeddedEtcd etcd =
            EmbeddedEtcd.builder().members(3).followerLag(Duration.ZERO).start();
    private final EmbeddedMember member = etcd.members().get(1);
    private final EmbeddedMember other = etcd.members().get(0);

    @BeforeEach
    void writeKey() throws Exception {
        http.put(member.uri(), "/k", "value=x");
    }

    @AfterEach
    void closeCluster() {
        etcd.close();
    }

    @Test
    void killedMember_refusesConnections_othersServe() throws Exception {
        member.kill();

        assertThatThrownBy(() -> new RawClient(member.uri())).isInstanceOf(ConnectException.class);
        assertThat(http.get(other.uri(), "/k").statusCode()).isEqualTo(200);
    }

    @Test
    void kill_closesConnectionsWithoutReset() throws Exception {
        try (RawClient connection = new RawClient(member.uri())) {
            connection.get("/version");
            connection.answer();

            member.kill();

            assertThat(connection.rest()).isEqualTo("<end>");
        }
    }

    @Test
    void resetConnections_memberContinues() throws Exception {
        try (RawClient connection = new RawClient(member.uri())) {
            connection.get("/version");
            connection.answer();

            member.resetConnections();

            assertThat(connection.rest()).isEqualTo("<reset>");
        }
        assertThat(http.get(member.uri(), "/k").statusCode()).isEqualTo(200);
        member.pause();
        assertThatIllegalStateException()
                .isThrownBy(member::resetConnections)
                .withMessage("cannot reset the connections of member m2: it is paused."
                        + " Call resume() or restart() first");
    }

    @Test
    void kill_duringRequest_closesConnection() throws Exception {
        try (RawClient connection = new RawClient(member.uri())) {
            connection.putHead("/v2/keys/half", 7, "");
            connection.send("value");

            member.kill();

            assertThat(connection.isClosed()).isTrue();
        }
    }

    @Test
    void kill_whileAccepting_closesConnections() throws Exception {
        for (int i = 0; i < 100; i++) {
            try (RawClient one = new RawClient(member.uri());
                    RawClient another = new RawClient(member.uri())) {
                member.kill();

                assertThat(one.isClosed()).isTrue();
                assertThat(another.isClosed()).isTrue();
            }
            member.restart();
        }
    }

    @Test
    void kill_endsThreadsOfMember() throws Exception {
        http.get(member.uri(), "/k");

        member.kill();

        assertThat(Threads.ofClusters()).noneMatch(thread -> thread.getName().startsWith("embedded-etcd-m2-"));
    }

    @Test
    void restart_keepsPortAndData_andTakesOneIndex() throws Exception {
        URI before = member.uri();
        member.kill();
        http.put(other.uri(), "/meanwhile", "value=y");

        member.restart();

        assertThat(member.uri()).isEqualTo(before);
        assertThat(http.get(member.uri(), "/k").body()).contains("\"value\":\"x\"");
        HttpResponse<String> answer = http.get(member.uri(), "/meanwhile");
        assertThat(answer.body()).contains("\"value\":\"y\",\"modifiedIndex\":9");
        assertThat(answer.headers().firstValue("X-Etcd-Index")).hasValue("10");
    }

    @Test
    void killAndRestart_manyTimes_succeeds() throws Exception {
        for (int i = 0; i < 10; i++) {
            http.get(member.uri(), "/k");
            member.kill();
            member.restart();
        }

        assertThat(http.get(member.uri(), "/k").statusCode()).isEqualTo(200);
    }

    @Test
    void pausedMember_acceptsConnections_withoutResponse() throws Exception {
        try (RawClient before = new RawClient(member.uri())) {
            before.get("/v2/keys");
            before.readStatus();
            member.pause();
            before.get("/v2/keys");
            try (RawClient after = new RawClient(member.uri())) {
                after.get("/v2/keys");

                assertThat(after.isSilentFor(A_WHILE_MILLIS)).isTrue();
                assertThat(before.isSilentFor(1)).isTrue();
            }
        }
    }

    @Test
    void requestDuringPause_isAnsweredAfterResume() throws Exception {
        member.pause();
        CompletableFuture<HttpResponse<String>> write = http.putLater(member.uri(), "/late", "value=y");
        assertThat(http.get(other.uri(), "/late").statusCode()).isEqualTo(404);

        member.resume();

        assertThat(write.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                .isEqualTo(201);
    }

    @Test
    void requestInterruptedByPause_continuesAfterResume() throws Exception {
        try (RawClient connection = new RawClient(member.uri())) {
            connection.putHead("/v2/keys/half", 7, "Expect: 100-continue\r\n");
            assertThat(connection.readStatus()).isEqualTo(100);
            member.pause();
            connection.send("value=z");
            assertThat(connection.isSilentFor(A_WHILE_MILLIS)).isTrue();
            assertThat(http.get(other.uri(), "/half").statusCode()).isEqualTo(404);

            member.resume();

            assertThat(connection.readStatus()).isEqualTo(201);
        }
    }

    @Test
    void writeOfClosedClient_isAppliedAfterResume() throws Exception {
        member.pause();
        try (RawClient connection = new RawClient(member.uri())) {
            connection.put("/v2/keys/orphan", "value=z");
        }
        assertThat(http.get(other.uri(), "/orphan").statusCode()).isEqualTo(404);

        member.resume();

        await().untilAsserted(() ->
                assertThat(http.get(other.uri(), "/orphan").statusCode()).isEqualTo(200));
    }

    @Test
    void waitingRequests_useNoThreads() throws Exception {
        int before = Threads.ofClusters().size();
        member.pause();
        List<RawClient> waiting = new ArrayList<>();
        for (int i = 0; i < 100; i++) { // Stay below macOS's listen backlog of 128.
            RawClient connection = new RawClient(member.uri());
            connection.put("/v2/keys/w" + i, "value=z");
            waiting.add(connection);
        }
        assertThat(waiting.get(99).isSilentFor(A_WHILE_MILLIS)).isTrue();
        assertThat(Threads.ofClusters()).hasSizeLessThanOrEqualTo(before);

        member.resume();

        for (RawClient connection : waiting) {
            assertThat(connection.readStatus()).isEqualTo(201);
            connection.close();
        }
    }

    @Test
    void requestsWaitingAtKilledMember_areLost() throws Exception {
        member.pause();
        try (RawClient connection = new RawClient(member.uri())) {
            connection.put("/v2/keys/lost", "value=z");

            member.kill();
            member.restart();

            assertThat(connection.isClosed()).isTrue();
        }
        assertThat(http.get(member.uri(), "/lost").statusCode()).isEqualTo(404);
    }

    @Test
    void repeatedCalls_changeNothing() throws Exception {
        member.restart();
        member.resume();
        member.pause();
        member.pause();
        member.resume();
        member.resume();
        assertThat(http.get(member.uri(), "/k").headers().firstValue("X-Etcd-Index"))
                .hasValue("8");

        member.kill();
        member.kill();
        member.restart();
        member.restart();

        assertThat(http.get(member.uri(), "/k").headers().firstValue("X-Etcd-Index"))
                .hasValue("9");
    }

    @Test
    void restart_whilePaused_fails() {
        member.pause();

        assertThatIllegalStateException()
                .isThrownBy(member::restart)
                .withMessage("cannot restart member m2: it is paused. Call resume() instead, or call kill() first");
    }

    @Test
    void pauseAndResume_whileKilled_fail() {
        member.kill();

        assertThatIllegalStateException()
                .isThrownBy(member::pause)
                .withMessage("cannot pause member m2: it is killed. Call restart() first");
        assertThatIllegalStateException()
                .isThrownBy(member::resume)
                .withMessage("cannot resume member m2: it is killed. Call restart() first");
    }

    @Test
    void pause_whileShuttingDown_suggestsCallsThatWork() {
        member.shutDown();

        assertThatIllegalStateException()
                .isThrownBy(member::pause)
                .withMessage("cannot pause member m2: it is ending. Call kill() and then restart()");

        member.kill();
        member.restart();
        member.pause();
    }

    @Test
    void closedMember_refusesAllButKill() {
        etcd.close();
        member.kill();

        assertThatIllegalStateException()
                .isThrownBy(member::restart)
                .withMessage("cannot restart member m2: it is closed. Start a new cluster");
        assertThatIllegalStateException().isThrownBy(member::pause);
        assertThatIllegalStateException().isThrownBy(member::resume);
    }

    @Test
    void toString_showsState() {
        member.pause();

        assertThat(member).hasToString("m2 at " + member.uri() + " (paused)");
    }
}
