package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.CUT_OFF;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.DOWN;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.HEALTHY;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.STOPPED;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.WITHHOLDING;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.client.SlowAuthCluster;
import dev.pinwheel.etcd.internal.client.SlowAuthCluster.Sent;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a poll waits for response headers, and when a failed poll is retried (F11.11 to F11.15). */
class RepeatedPollsTest {
    private static final WatchOptions FROM_7 = WatchOptions.from(new WatchPosition(ApiVersion.V2, "", 7));

    private final SlowAuthCluster cluster = new SlowAuthCluster();
    private final List<CompletableFuture<WatchEvent>> firstEvents = new ArrayList<>();

    /** Every test closes its client, which must unblock all threads that are waiting for an event. */
    @AfterEach
    void assertWatchesHaveEnded() {
        settle();
        assertThat(firstEvents).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void headHeldBack_timeoutGrowsAndNoPauseFollows() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(cluster.builder("a"))) {
            watch(etcd, 1);

            pass(ofSeconds(60));

            assertThat(timesBetweenPolls()).startsWith(2_000L, 4_000L).hasSize(10);
            assertThat(timesBetweenPolls().subList(2, 10)).containsOnly(6_400L);
        }
    }

    @Test
    void headHeldBackWithPassword_timeoutGrowsToWholePoll() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watch(etcd, 1);

            pass(Duration.ofMinutes(3));

            assertThat(timesBetweenPolls()).containsExactly(2_000L, 4_000L, 6_400L, 16_000L, 32_000L, 55_000L, 55_000L);
        }
    }

    @Test
    void silentOutageWithPassword_timeoutStaysShort() {
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            cluster.set(STOPPED, "a");
            watch(etcd, 1);

            pass(Duration.ofMinutes(3));

            assertThat(timesBetweenPolls()).hasSizeGreaterThan(15).allMatch(millis -> millis <= 10_000);
        }
    }

    @Test
    void timeoutOfUser_isKept() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(withPassword("a").responseTimeout(ofSeconds(2)))) {
            watch(etcd, 1);

            pass(ofSeconds(31));

            assertThat(timesBetweenPolls()).hasSize(15).containsOnly(2_000L);
        }
    }

    @Test
    void shortTimeoutOfUser_isFollowedByPauses() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(cluster.builder("a").responseTimeout(Duration.ofMillis(100)))) {
            watch(etcd, 1);

            pass(ofSeconds(30));

            assertThat(last(timesBetweenPolls())).isGreaterThan(3_000);
        }
    }

    @Test
    void refusedConnections_leaveTheTimeoutShort() {
        cluster.set(DOWN, "a");
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watch(etcd, 1);
            pass(ofSeconds(30));

            assertThat(nextHeadTimeout()).isEqualTo(2_000);
        }
    }

    @Test
    void afterHead_timeoutIsShortAgain() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(cluster.builder("a", "b"))) {
            watch(etcd, 1);
            pass(ofSeconds(3));
            assertThat(cluster.millisAt("b")).startsWith(2_000L);

            cluster.set(STOPPED, "b");
            await().until(() -> cluster.millisAt("a").size() == 2);
            long backAtA = last(cluster.millisAt("a"));
            pass(ofSeconds(3));

            assertThat(cluster.sent()).map(Sent::millis).contains(backAtA + 2_000);
        }
    }

    @Test
    void proxyAndMemberThatIsDown_leaveNoTimeWithoutPoll() {
        cluster.set(WITHHOLDING, "a");
        cluster.set(DOWN, "b");
        try (EtcdV2Client etcd = warm(cluster.builder("a", "b"))) {
            watch(etcd, 1);

            pass(ofSeconds(60));

            assertThat(differences(cluster.millisAt("a"))).allMatch(millis -> millis <= 6_450);
            assertThat(last(differences(cluster.millisAt("a")))).isGreaterThanOrEqualTo(6_400);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stoppedMember_isLeftSoonAlsoWithLongTimeout(boolean hasPassword) {
        cluster.set(WITHHOLDING, "a", "b");
        try (EtcdV2Client etcd = warm(hasPassword ? withPassword("a", "b") : cluster.builder("a", "b"))) {
            watch(etcd, 1);
            pass(ofSeconds(32));
            Sent open = last(cluster.sent());

            cluster.set(STOPPED, open.host());
            pass(ofSeconds(2));

            assertThat(last(cluster.sent()).host()).isNotEqualTo(open.host());
        }
    }

    @Test
    @Tag("slow")
    void restartWithPassword_watchesReturnAndEtcdServesOthers() {
        cluster.set(DOWN, "a");
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watch(etcd, 200);
            pass(ofSeconds(1));
            int before = cluster.sent().size();

            cluster.set(HEALTHY, "a");
            pass(ofSeconds(15));

            assertThat(etcd.clientStats().oldestWatch()).isZero();
            assertThat(cluster.sent().size() - before).as("polls").isBetween(200, 220);
            assertThat(etcd.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test
    @Tag("slow")
    void watchesWithPasswordBehindProxy_alwaysHaveAnOpenPoll() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watch(etcd, 100);

            pass(Duration.ofMinutes(3));

            // Each poll is sent when the previous one times out. The timeout is at least 250 ms per open watch, or 25 s
            // for 100 watches.
            assertThat(timesBetweenPolls()).startsWith(2_000L, 25_000L, 25_000L, 25_000L, 32_000L, 55_000L);
            assertThat(differences(millisOf("/99"))).startsWith(25_000L, 25_000L, 25_000L, 25_000L, 32_000L);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 40, 10000", "true, 300, 55000", "false, 40, 2000"})
    @Tag("slow")
    void timeoutOfUser_growsOnlyForPasswords(boolean hasPassword, int watches, long millis) {
        cluster.set(WITHHOLDING, "a");
        EtcdV2Client.Builder builder = hasPassword ? withPassword("a") : cluster.builder("a");
        try (EtcdV2Client etcd = warm(builder.responseTimeout(ofSeconds(2)))) {
            watch(etcd, watches);

            pass(ofSeconds(60));

            assertThat(last(timesBetweenPolls())).isEqualTo(millis);
        }
    }

    @Test
    void noTimeoutOfUser_staysUnlimitedWithPassword() {
        cluster.set(WITHHOLDING, "a");
        try (EtcdV2Client etcd = warm(withPassword("a").responseTimeout(Duration.ZERO))) {
            watch(etcd, 3);

            pass(Duration.ofMinutes(3));

            assertThat(cluster.millisAt("a")).containsExactly(0L, 0L, 0L);
        }
    }

    @Test
    void watchesThatHaveTheirHeads_leaveTheTimeoutShort() {
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watch(etcd, 20);
            pass(ofSeconds(2));
            cluster.set(WITHHOLDING, "a");

            firstEvents.add(inBackground(etcd.keys().watcher("/late", FROM_7)::next));
            pass(ofSeconds(3));

            assertThat(differences(millisOf("/late"))).containsExactly(2_000L);
        }
    }

    @Test
    void repeatedReadsOfWatches_needRetryPermits() {
        // This position is ahead of the store's index, so each poll triggers a quorum read.
        WatchOptions ahead = WatchOptions.from(new WatchPosition(ApiVersion.V2, "", 100));
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            for (int i = 0; i < 20; i++) {
                firstEvents.add(inBackground(etcd.keys().watcher("/foo", ahead)::next));
            }
            cluster.set(WITHHOLDING, "a");
            pass(ofSeconds(2));
            int before = cluster.sent().size();

            pass(ofSeconds(2));

            assertThat(cluster.sent()).hasSize(before + 8);
        }
    }

    @Test // F23
    void watchesThatWaitForRetryPermits_doNotDelayCalls() {
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watchWithRetryPermits(etcd);
            cluster.set(HEALTHY, "a");

            assertTakes(70, () -> etcd.keys().get("/foo"));
        }
    }

    @Test // F23
    void closedWatchers_sendNothingAndLoseNoPermit() {
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            List<Watcher> watchers = watchWithRetryPermits(etcd);

            watchers.subList(8, 20).forEach(Watcher::close);
            watchers.subList(0, 8).forEach(Watcher::close);

            assertThat(pollsWithoutHead()).isEqualTo(20 + 8);
            cluster.set(HEALTHY, "a");
            watchWithRetryPermits(etcd);
        }
    }

    @Test // F23
    void closedClient_sendsNoPollThatWaits() {
        try (EtcdV2Client etcd = warm(withPassword("a"))) {
            watchWithRetryPermits(etcd);
        }

        assertThat(pollsWithoutHead()).isEqualTo(20 + 8);
    }

    /**
     * Opens one healthy watch, then opens and returns 20 watches whose polls time out. Eight of them have retried and
     * hold all the retry permits, so the other twelve are queued.
     */
    private List<Watcher> watchWithRetryPermits(EtcdV2Client etcd) {
        int before = pollsWithoutHead();
        firstEvents.add(inBackground(etcd.keys().watcher("/withHead", FROM_7)::next));
        pass(Duration.ofMillis(100));
        cluster.set(WITHHOLDING, "a");
        List<Watcher> watchers = watch(etcd, 20);
        pass(ofSeconds(3));
        assertThat(pollsWithoutHead()).isEqualTo(before + 20 + 8);
        return watchers;
    }

    private int pollsWithoutHead() {
        return cluster.sent().size() - millisOf("/withHead").size();
    }

    @Test
    void watchesWithPassword_leaveAMemberThatIsDownAtOnce() {
        cluster.set(DOWN, "a");
        cluster.set(WITHHOLDING, "b");
        try (EtcdV2Client etcd = warm(withPassword("a", "b"))) {
            watch(etcd, 20);

            assertThat(cluster.millisAt("b")).hasSize(20).containsOnly(0L);
        }
    }

    @ParameterizedTest // F11.15
    @NullSource
    @ValueSource(longs = {0, 55})
    void longWaitForHead_leavesAMemberThatIsCutOff(@Nullable Long timeoutOfUser) {
        cluster.set(WITHHOLDING, "a", "b");
        EtcdV2Client.Builder builder = withPassword("a", "b");
        try (EtcdV2Client etcd =
                warm(timeoutOfUser == null ? builder : builder.responseTimeout(ofSeconds(timeoutOfUser)))) {
            watch(etcd, 1);
            pass(ofSeconds(66));
            Sent open = last(cluster.sent());

            cluster.set(CUT_OFF, open.host());
            pass(ofSeconds(5));

            assertThat(last(cluster.sent()).host()).isNotEqualTo(open.host());
        }
    }

    @Test
    void longWaitForHead_needsNoProbeAfterItsWatchIsClosed() {
        cluster.set(WITHHOLDING, "a", "b");
        try (EtcdV2Client etcd = warm(withPassword("a", "b"))) {
            List<Watcher> watchers = watch(etcd, 1);
            pass(ofSeconds(66));
            watchers.forEach(Watcher::close);
            pass(ofSeconds(5));
            int before = cluster.probes();

            pass(ofSeconds(60));

            assertThat(cluster.probes()).isPositive().isEqualTo(before);
        }
    }

    private EtcdV2Client.Builder withPassword(String... hosts) {
        return cluster.builder(hosts).credentials("ann", "secret");
    }

    /** Opens watches on /0, /1 and so on. For each watch, a background thread waits for the first event. */
    private List<Watcher> watch(EtcdV2Client etcd, int count) {
        List<Watcher> watchers = IntStream.range(0, count)
                .mapToObj(number -> etcd.keys().watcher("/" + number, FROM_7))
                .toList();
        watchers.forEach(watcher -> firstEvents.add(inBackground(watcher::next)));
        return watchers;
    }

    /** Withholds the next poll's response headers, and returns how long the watch waits for them. */
    private long nextHeadTimeout() {
        int before = cluster.sent().size();
        cluster.set(WITHHOLDING, "a");
        await().until(() -> cluster.sent().size() > before + 1);
        return timesBetweenPolls().get(before);
    }

    private List<Long> timesBetweenPolls() {
        return differences(millisOf("/0"));
    }

    private List<Long> millisOf(String key) {
        return cluster.sent().stream()
                .filter(request -> request.key().equals(key))
                .map(Sent::millis)
                .toList();
    }

    private static List<Long> differences(List<Long> times) {
        return IntStream.range(1, times.size())
                .mapToObj(i -> times.get(i) - times.get(i - 1))
                .toList();
    }

    private static <T> T last(List<T> list) {
        return list.get(list.size() - 1);
    }
}
