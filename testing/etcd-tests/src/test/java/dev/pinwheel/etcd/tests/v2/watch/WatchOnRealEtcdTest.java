package dev.pinwheel.etcd.tests.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests v2 watches while real etcd members are paused, are killed and restarted, or catch up from a snapshot. For a
 * longer run, use {@code -Dpinwheel.watch.writes=10000 -Dpinwheel.watch.transports=jetty,apache,okhttp}.
 */
@Tag("real-etcd")
@Timeout(600)
@Tag("slow")
class WatchOnRealEtcdTest {
    private static final int WRITES =
            Integer.getInteger("pinwheel.watch.writes", Transports.EVERY_COMBINATION ? 800 : 200);
    private static final int FAULTS = Math.max(2, WRITES / 500);
    private static final int CLIENTS = 2;

    private final Random random = new Random(11);

    static List<String> transports() {
        return List.of(System.getProperty("pinwheel.watch.transports", "jetty").split(",", -1));
    }

    static Stream<Arguments> everyFault() {
        return transports().stream()
                .flatMap(transport -> Stream.of(RealFault.values()).map(fault -> Arguments.of(transport, fault)));
    }

    @ParameterizedTest
    @MethodSource("everyFault")
    void watch_duringFaults_losesNoEvent(String transport, RealFault fault) { // W1
        try (RealEtcd cluster = RealEtcd.startWithV2(3);
                WatchScenario scenario =
                        new WatchScenario(CLIENTS, seed -> client(transport, seed, cluster.endpoints()))) {

            scenario.run(
                    FAULTS,
                    WRITES / FAULTS / 2,
                    () -> fault.inject(cluster.members().get(random.nextInt(3))));

            System.out.printf("real etcd, %s, %s, %s%n", transport, fault, scenario);
            scenario.verify();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    @Tag("full")
    void watch_onFollowerAfterSnapshot_reportsGap(String transport) { // W3
        try (RealEtcd cluster = RealEtcd.startWithV2(3, "--snapshot-count=100");
                EtcdV2Client writing = Transports.client()
                        .transport(transport)
                        .endpoints(cluster.endpoints())
                        .build()) {
            writing.sync();
            RealEtcd.Member follower = cluster.members().stream()
                    .filter(member -> !isLeader(writing, member))
                    .findFirst()
                    .orElseThrow();
            List<String> others = cluster.members().stream()
                    .filter(member -> !member.equals(follower))
                    .map(member -> member.endpoint().toString())
                    .toList();
            try (EtcdV2Client majority = EtcdV2Client.builder()
                            .transport(transport)
                            .endpoints(others.toArray(String[]::new))
                            .responseTimeout(Duration.ofSeconds(10))
                            .build();
                    EtcdV2Client onFollower = EtcdV2Client.builder()
                            .transport(transport)
                            .endpoints(follower.endpoint().toString())
                            .responseTimeout(Duration.ofSeconds(2))
                            .build()) {
                WatchOptions resync = WatchOptions.after(
                                majority.keys().set("/trap", "first").index())
                        .withOnGap(OnGap.RESYNC);
                try (Watcher watcher = onFollower.keys().watcher("/trap", resync)) {
                    assertThat(watcher.next(Duration.ofSeconds(1))).isEmpty();
                    follower.pause();
                    // Force a snapshot by writing more log entries than the leader retains for lagging followers.
                    writeElsewhere(majority, 5_500);
                    long skipped = majority.keys().set("/trap", "skipped").index();
                    writeElsewhere(majority, 500);
                    follower.resume();
                    await().atMost(Duration.ofSeconds(30))
                            .ignoreExceptions()
                            .until(() -> onFollower.keys().get("/other/0").index() >= skipped + 400);
                    long live = majority.keys().set("/trap", "live").index();

                    List<WatchEvent> events = new ArrayList<>();
                    do {
                        events.add(watcher.next(Duration.ofSeconds(60)).orElseThrow());
                    } while (events.get(events.size() - 1).index() < live);

                    System.out.printf(
                            "real etcd, %s, snapshot: skipped %d, live %d, handed out %s%n",
                            transport, skipped, live, events);
                    assertThat(events)
                            .as("the change that the snapshot skipped, or a gap around it")
                            .anyMatch(event -> event.index() == skipped
                                    || (event instanceof WatchEvent.Gap gap
                                            && gap.from() <= skipped
                                            && skipped <= gap.index()));
                }
            }
        }
    }

    /** Writes unwatched keys, fifty at a time, so that etcd can batch its disk writes. */
    private static void writeElsewhere(EtcdV2Client etcd, int count) {
        for (int done = 0; done < count; done += 50) {
            CompletableFuture<?>[] fifty = IntStream.range(0, 50)
                    .mapToObj(i -> etcd.async().keys().set("/other/" + i, "x"))
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(fifty).join();
        }
    }

    private static boolean isLeader(EtcdV2Client etcd, RealEtcd.Member member) {
        return etcd.members().leader().clientUrls().contains(member.endpoint());
    }

    private static EtcdV2Client client(String transport, int seed, String... endpoints) {
        return EtcdV2Client.builder()
                .transport(transport)
                .endpoints(endpoints)
                .responseTimeout(Duration.ofSeconds(1))
                .random(new Random(seed))
                .build();
    }
}
