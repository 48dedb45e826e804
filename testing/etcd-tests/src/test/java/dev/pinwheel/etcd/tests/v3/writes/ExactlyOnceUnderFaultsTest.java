package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.LossyTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests exactly-once writes while members of a real cluster fail. */
@Tag("real-etcd")
@Tag("slow")
class ExactlyOnceUnderFaultsTest {
    /** How many writes each transport has to make in the long test. */
    private static final int WRITES = Integer.getInteger("once.writes", 100_000);

    /** The time limit for completing the writes. */
    private static final Duration MAX_TIME = Duration.ofMinutes(Integer.getInteger("once.minutes", 10));

    /** Restricts the long test to one transport. If empty, all transports are tested. */
    private static final String TRANSPORT = System.getProperty("once.transport", "");

    @Test
    void historyAgreesWithWhatTheWritersWereTold() {
        run(V3Clients.TRANSPORT, V3Clients.VERSION, 8, 0, 16, ClusterFault.QUICK, Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @Tag("full")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    @CsvSource({"apache, 3.5", "okhttp, 3.6", "jetty, 3.7", "jdk, 3.6"})
    void historyAgrees_afterManyWrites(String transport, String version) {
        assumeThat(TRANSPORT).isIn("", transport);
        run(transport, version, 32, WRITES, 96, List.of(ClusterFault.values()), Duration.ofSeconds(3));
    }

    private static Relay relayTo(RealEtcd etcd, int member) {
        return Relay.to(etcd.members().get(member).endpoint()).closingWithReset();
    }

    /**
     * Cycles through the faults until each has been injected and the writers have completed enough writes.
     *
     * @param quota etcd's storage quota, in MiB
     */
    private static void run(
            String transport,
            String version,
            int threads,
            int writes,
            int quota,
            List<ClusterFault> all,
            Duration eachFault) {
        long begin = System.nanoTime();
        LossyTransport lossy = new LossyTransport(transport);
        try (RealEtcd etcd = RealEtcd.startWithNetwork(version, 3, Quota.option(quota));
                Relay first = relayTo(etcd, 0);
                Relay second = relayTo(etcd, 1);
                Relay third = relayTo(etcd, 2);
                EtcdClient observer =
                        V3Clients.withDefaultTimes().endpoints(etcd.endpoints()).build();
                EtcdClient client = EtcdClient.builder()
                        .transport(lossy)
                        .endpoints(first.endpoint(), second.endpoint(), third.endpoint())
                        .build()) {
            List<Relay> relays = List.of(first, second, third);
            List<Integer> ports = relays.stream().map(Relay::port).toList();
            OnceWriters writers = new OnceWriters(client, observer);
            ClusterFault.Setup setup =
                    new ClusterFault.Setup(etcd, relays, lossy, observer, member -> writers.compact(member.endpoint()));
            writers.start(threads);
            await().atMost(Duration.ofSeconds(30)).until(() -> writers.count() > 10 * threads);
            int faults = 0;
            while (faults < all.size() || writers.count() < writes) {
                assertThat(Duration.ofNanos(System.nanoTime() - begin))
                        .as("the time for %d of %d writes", writers.count(), writes)
                        .isLessThan(MAX_TIME);
                RealEtcd.Member victim = etcd.members()
                        .get(ports.indexOf(client.endpoints().get(0).getPort()));
                all.get(faults++ % all.size()).happen(setup, victim, eachFault);
                ClusterFault.pass(eachFault);
            }
            writers.stop();
            System.out.println(transport + " on etcd " + version + ", " + faults + " faults in "
                    + Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s");
            writers.check();
        }
    }
}
