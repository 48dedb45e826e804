package dev.pinwheel.etcd.embedded;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.BufferedReader;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests members that lag behind the rest of the cluster. */
@Timeout(60)
final class LagTest {
    private final Http http = new Http();
    private final EmbeddedEtcd etcd = EmbeddedEtcd.builder()
            .members(3)
            .followerLag(Duration.ZERO)
            .requestTimeout(Duration.ofMillis(500))
            .electionTimeout(Duration.ofDays(1))
            .clock(new SettableClock())
            .start();
    private final EmbeddedMember leader = etcd.members().get(0);
    private final EmbeddedMember laggard = etcd.members().get(1);
    private final EmbeddedMember third = etcd.members().get(2);

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void followerLag_isLong_plainReadElsewhereReturnsOldValue() throws Exception {
        try (EmbeddedEtcd slow = EmbeddedEtcd.builder()
                .members(3)
                .followerLag(Duration.ofDays(1))
                .start()) {
            URI first = slow.endpoints().get(0);
            URI second = slow.endpoints().get(1);
            URI third = slow.endpoints().get(2);
            http.put(second, "/k", "value=new");

            assertThat(http.get(third, "/k").statusCode()).as("follower").isEqualTo(404);
            assertThat(http.get(first, "/k").statusCode()).as("leader").isEqualTo(200);
            assertThat(http.get(second, "/k").statusCode()).as("own write").isEqualTo(200);
        }
    }

    @Test
    void followerLag_isOver_plainReadElsewhereReturnsNewValue() throws Exception {
        Duration lag = Duration.ofMillis(100);
        try (EmbeddedEtcd slow =
                EmbeddedEtcd.builder().members(3).followerLag(lag).start()) {
            long start = System.nanoTime();
            http.put(slow.endpoints().get(1), "/k", "value=new");

            await().until(() -> http.get(slow.endpoints().get(2), "/k").statusCode() == 200);

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(lag);
        }
    }

    @Test
    void followerLag_isLong_quorumReadReturnsNewValue() throws Exception {
        try (EmbeddedEtcd slow = EmbeddedEtcd.builder()
                .members(3)
                .followerLag(Duration.ofDays(1))
                .start()) {
            http.put(slow.endpoints().get(1), "/k", "value=new");

            URI third = slow.endpoints().get(2);
            assertThat(http.get(third, "/k?quorum=true").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void followerLag_isZero_everyReadReturnsNewValue() throws Exception {
        try (EmbeddedEtcd prompt =
                EmbeddedEtcd.builder().members(3).followerLag(Duration.ZERO).start()) {
            for (int i = 0; i < 100; i++) {
                http.put(prompt.endpoints().get(i % 3), "/k", "value=" + i);
                assertThat(http.get(prompt.endpoints().get((i + 1) % 3), "/k").body())
                        .contains("\"value\":\"" + i + "\"");
            }
        }
    }

    @Test
    @Tag("real-time") // A read has to follow a write within 2 ms.
    void followerLag_byDefault_someReadsReturnOldValue() throws Exception {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3)) {
            URI follower = cluster.endpoints().get(2);
            boolean wasOld = false;
            // Repeat until a read returns a stale value, or the test times out. On a busy machine this can take many
            // attempts, because the follower usually catches up before the read arrives.
            for (int i = 0; !wasOld; i++) {
                String written = "\"value\":\"" + i + "\"";
                http.put(cluster.endpoints().get(0), "/k", "value=" + i);
                wasOld = !http.get(follower, "/k").body().contains(written);
                await().until(() -> http.get(follower, "/k").body().contains(written));
            }
        }
    }

    @Test
    void heldBackMember_returnsOldValuesUntilCatchUp() throws Exception {
        http.put(leader.uri(), "/k", "value=old");
        laggard.holdBack();
        http.put(leader.uri(), "/k", "value=new");

        HttpResponse<String> stale = http.get(laggard.uri(), "/k");
        assertThat(stale.body()).contains("\"value\":\"old\"");
        assertThat(stale.headers().firstValue("X-Etcd-Index")).hasValue("8");
        laggard.catchUp();
        laggard.catchUp();

        HttpResponse<String> fresh = http.get(laggard.uri(), "/k");
        assertThat(fresh.body()).contains("\"value\":\"new\"");
        assertThat(fresh.headers().firstValue("X-Etcd-Index")).hasValue("9");
    }

    @Test
    void heldBackMember_countsTowardsQuorum() throws Exception {
        laggard.holdBack();
        third.kill();

        assertThat(http.put(leader.uri(), "/k", "value=x").statusCode()).isEqualTo(201);
    }

    @Test
    void heldBackMember_respondsToWriteAfterCatchUp() throws Exception {
        try (EmbeddedEtcd patient =
                EmbeddedEtcd.builder().members(3).requestTimeout(Waits.LIMIT).start()) {
            EmbeddedMember slow = patient.members().get(2);
            slow.holdBack();
            CompletableFuture<HttpResponse<String>> write = http.putLater(slow.uri(), "/k", "value=x");
            await().until(() -> http.get(patient.endpoints().get(0), "/k").statusCode() == 200);
            assertThat(http.get(slow.uri(), "/k").statusCode()).isEqualTo(404);
            assertThat(write).isNotDone();

            slow.catchUp();

            assertThat(write.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                    .isEqualTo(201);
        }
    }

    @Test
    @Tag("slow")
    void heldBackMember_writeTimesOut_butIsApplied() throws Exception {
        laggard.holdBack();

        assertThat(http.put(laggard.uri(), "/k", "value=x").statusCode()).isEqualTo(500);

        assertThat(http.get(leader.uri(), "/k").statusCode()).isEqualTo(200);
        assertThat(http.ask(laggard.uri(), "/health").statusCode()).isEqualTo(503);
    }

    @Test
    void heldBackMember_watchGetsAllEventsAfterCatchUp() throws Exception {
        laggard.holdBack();
        BufferedReader watch = http.watch(laggard.uri(), "/k?wait=true&stream=true");
        http.put(leader.uri(), "/k", "value=1");
        http.put(leader.uri(), "/k", "value=2");
        Future<String> first = Http.lineAfterSilence(watch);

        laggard.catchUp();

        assertThat(first.get()).contains("\"value\":\"1\"");
        assertThat(watch.readLine()).contains("\"value\":\"2\"");
    }

    @Test
    void snapshot_watchesMissEventsInBetween() throws Exception {
        laggard.holdBack();
        BufferedReader watch = http.watch(laggard.uri(), "/k?wait=true&waitIndex=8");
        http.put(leader.uri(), "/k", "value=missed");

        laggard.catchUpFromSnapshot();

        HttpResponse<String> read = http.get(laggard.uri(), "/k");
        assertThat(read.body()).contains("\"value\":\"missed\"");
        assertThat(read.headers().firstValue("X-Etcd-Index")).hasValue("8");
        assertThat(http.get(laggard.uri(), "/k?wait=true&waitIndex=8").body())
                .as("the history has it")
                .contains("\"value\":\"missed\"");
        http.put(leader.uri(), "/k", "value=later");
        assertThat(watch.readLine()).contains("\"value\":\"later\"", "\"modifiedIndex\":9");
    }

    @Test
    void snapshot_healsIsolatedMember_andKeepsTtls() throws Exception {
        http.put(leader.uri(), "/gone", "value=x");
        laggard.isolate();
        http.send("DELETE", leader.uri(), "/gone");
        http.put(leader.uri(), "/dir/file", "value=x&ttl=100");

        laggard.catchUpFromSnapshot();

        String listing = "/?recursive=true&sorted=true";
        assertThat(http.get(laggard.uri(), listing).body())
                .contains("\"ttl\":")
                .isEqualTo(http.get(leader.uri(), listing).body());
        assertThat(http.put(laggard.uri(), "/dir/file", "value=y").statusCode()).isEqualTo(200);
        assertThat(http.get(leader.uri(), "/dir/file").body()).contains("\"value\":\"y\"");
    }

    @Test
    void snapshot_pendingWriteGetsNoResponse() throws Exception {
        laggard.holdBack();
        CompletableFuture<HttpResponse<String>> write = http.putLater(laggard.uri(), "/k", "value=x");
        await().until(() -> http.get(leader.uri(), "/k").statusCode() == 200);

        laggard.catchUpFromSnapshot();

        assertThat(write.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                .isEqualTo(500);
        assertThat(http.get(laggard.uri(), "/k").statusCode()).isEqualTo(200);
    }

    @Test
    void snapshot_ofLeader_fails() {
        assertThatIllegalStateException()
                .isThrownBy(leader::catchUpFromSnapshot)
                .withMessage("member m1 cannot catch up from a snapshot: it is not running, is the leader,"
                        + " or cannot reach a leader");
    }

    @Test
    void restart_endsHoldBack() throws Exception {
        laggard.holdBack();
        http.put(leader.uri(), "/k", "value=x");
        laggard.kill();
        http.put(leader.uri(), "/k", "value=y");

        laggard.restart();

        assertThat(http.get(laggard.uri(), "/k").body()).contains("\"value\":\"y\"");
    }

    @Test
    void members_haveSeparateStatistics() throws Exception {
        http.put(leader.uri(), "/k", "value=x");
        laggard.holdBack();
        http.put(leader.uri(), "/k", "value=y");
        http.watch(third.uri(), "/k?wait=true");

        assertThat(http.ask(leader.uri(), "/v2/stats/store").body()).contains("\"setsSuccess\":6,", "\"watchers\":0");
        assertThat(http.ask(third.uri(), "/v2/stats/store").body()).contains("\"setsSuccess\":6,", "\"watchers\":1");
        assertThat(http.ask(laggard.uri(), "/v2/stats/store").body()).contains("\"setsSuccess\":5,", "\"watchers\":0");
    }
}
