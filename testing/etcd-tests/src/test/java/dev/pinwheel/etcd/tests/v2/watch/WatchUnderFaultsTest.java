package dev.pinwheel.etcd.tests.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests v2 watches while random embedded members fail and another client writes. For a longer run, use
 * {@code -Dpinwheel.watch.faults=100}.
 */
@Timeout(600)
class WatchUnderFaultsTest {
    private static final int FAULTS = Integer.getInteger("pinwheel.watch.faults", Transports.EVERY_COMBINATION ? 4 : 2);
    private static final int WRITES = 20; // Too few to overflow etcd's event history, so no gaps are expected.
    private static final int CLIENTS = 3; // Enough clients to put watches on every member.

    private final Random random = new Random(7);

    /** Pairs each fault with one transport, or with every transport in builds that include the {@code full} tag. */
    static Stream<Arguments> faults() {
        List<MemberFault> faults = List.of(MemberFault.values());
        return faults.stream()
                .flatMap(fault -> Transports.ALL.stream()
                        .filter(transport -> Transports.EVERY_COMBINATION
                                || transport.equals(Transports.ALL.get(faults.indexOf(fault) % Transports.ALL.size())))
                        .map(transport -> Arguments.of(transport, fault)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void watch_duringFaults_deliversEachEventOnce(String transport, MemberFault fault) { // W1
        try (EmbeddedEtcd cluster = EmbeddedEtcd.builder()
                        .members(3)
                        .electionTimeout(Duration.ofMillis(300))
                        .start();
                WatchScenario scenario = new WatchScenario(CLIENTS, seed -> client(transport, cluster, seed))) {

            scenario.run(FAULTS, WRITES, () -> inject(cluster, fault));

            System.out.printf("embedded etcd, %s, %s, %s%n", transport, fault, scenario);
            scenario.verify();
            assertThat(scenario.gaps()).isZero();
        }
    }

    /** The client makes no other calls, so the watch itself must discover that the suspect member has recovered. */
    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("real-time")
    void watch_afterLastHealthyMemberDies_usesSuspect() { // F14
        Set<URI> suspects = ConcurrentHashMap.newKeySet();
        ClientListener listener = new ClientListener() {
            @Override
            public void endpointSuspected(EndpointEvent event) {
                suspects.add(event.endpoint());
            }
        };
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
                EtcdV2Client writing = Transports.clientWithDefaultTimes()
                        .endpoints(cluster.endpoints())
                        .build();
                EtcdV2Client watching = Transports.clientWithDefaultTimes()
                        .endpoints(cluster.endpoints().subList(0, 2))
                        .listener(listener)
                        .build()) {
            EmbeddedMember suspect = cluster.member(watching.endpoints().get(0));
            EmbeddedMember healthy = cluster.member(watching.endpoints().get(1));
            WatchWriter writer = new WatchWriter(writing, "/w");
            WatchOptions options = WatchOptions.after(writer.begin());
            try (Watcher watcher = watching.keys().watcher("/w/k0", options)) {
                assertThat(watcher.next(Duration.ofMillis(200))).isEmpty();
                suspect.pause();
                await().atMost(Duration.ofSeconds(30)).until(() -> suspects.contains(suspect.uri()));

                healthy.kill();
                suspect.resume();

                writer.finish();
                assertThat(watcher.next(Duration.ofSeconds(30))).isPresent();
            }
        }
    }

    private Runnable inject(EmbeddedEtcd cluster, MemberFault fault) {
        List<EmbeddedMember> members =
                cluster.members().stream().filter(fault::isPossible).toList();
        EmbeddedMember member = members.get(random.nextInt(members.size()));
        Runnable repair = fault.inject(member);
        return () -> {
            repair.run();
            await().until(() -> cluster.leader().isPresent());
        };
    }

    private static EtcdV2Client client(String transport, EmbeddedEtcd cluster, int seed) {
        return EtcdV2Client.builder()
                .transport(transport)
                .endpoints(cluster.endpoints())
                .responseTimeout(Duration.ofMillis(500))
                .random(new Random(seed))
                .build();
    }
}
