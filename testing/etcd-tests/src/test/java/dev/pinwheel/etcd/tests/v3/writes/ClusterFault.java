package dev.pinwheel.etcd.tests.v3.writes;

import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.LossyTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** The cluster and network faults to inject while clients are writing to real etcd. */
enum ClusterFault {
    KILLED,
    STOPPED,
    ISOLATED,
    TERMINATED,
    ALL_RESTARTED,
    STOPPED_DURING_COMPACTION,
    NO_QUORUM,
    CUT_OFF_FROM_CLIENTS,
    CONNECTIONS_RESET,
    OUT_OF_SPACE,
    PROXY_BROKEN;

    /** The faults that the short test injects. */
    static final List<ClusterFault> QUICK = List.of(KILLED, STOPPED, ISOLATED, OUT_OF_SPACE, PROXY_BROKEN);

    private static final int RESETS = 5;

    /**
     * The cluster, network and transport to inject faults into.
     *
     * @param relays the relay between the clients and each member, in the order of the members
     * @param observer a client that connects directly to the members
     * @param compact compacts through the given member, up to the revision seen by its previous invocation
     */
    record Setup(
            RealEtcd etcd,
            List<Relay> relays,
            LossyTransport transport,
            EtcdClient observer,
            Consumer<RealEtcd.Member> compact) {

        private RealEtcd.Member other(RealEtcd.Member victim) {
            return etcd.members().stream()
                    .filter(member -> member != victim)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Injects this fault, and repairs it after {@code time}. */
    void happen(Setup setup, RealEtcd.Member victim, Duration time) {
        RealEtcd etcd = setup.etcd();
        switch (this) {
            case KILLED -> {
                victim.kill();
                pass(time);
                victim.restart();
            }
            case STOPPED -> stop(List.of(victim), time);
            case ISOLATED -> {
                victim.isolate();
                pass(time);
                victim.heal();
            }
            case TERMINATED -> {
                victim.terminate();
                pass(time);
                victim.restart();
            }
            case ALL_RESTARTED ->
                etcd.members().forEach(member -> {
                    member.terminate();
                    member.restart();
                    awaitHealth(member);
                });
            case STOPPED_DURING_COMPACTION -> {
                victim.pause();
                pass(time);
                setup.compact().accept(setup.other(victim));
                victim.resume();
            }
            case NO_QUORUM ->
                stop(
                        etcd.members().stream()
                                .filter(member -> member != etcd.members().get(0))
                                .toList(),
                        time);
            case CUT_OFF_FROM_CLIENTS -> {
                Relay relay = setup.relays().get(etcd.members().indexOf(victim));
                relay.holdAfter(0);
                pass(time);
                relay.release();
            }
            case CONNECTIONS_RESET -> {
                for (int i = 0; i < RESETS; i++) {
                    setup.relays().forEach(Relay::closeConnections);
                    pass(time.dividedBy(RESETS));
                }
            }
            case OUT_OF_SPACE -> {
                Quota.reach(setup.observer());
                pass(time);
                Quota.clear(setup.observer(), () -> {
                    setup.compact().accept(victim);
                    // Give clients time to resolve in-doubt writes before compacting the history that they need.
                    pass(time);
                    setup.compact().accept(victim);
                });
            }
            case PROXY_BROKEN -> {
                setup.transport().breakProxy(true);
                pass(time);
                setup.transport().breakProxy(false);
            }
        }
        awaitHealth(victim);
    }

    private static void stop(List<RealEtcd.Member> members, Duration time) {
        members.forEach(RealEtcd.Member::pause);
        pass(time);
        members.forEach(RealEtcd.Member::resume);
    }

    private static void awaitHealth(RealEtcd.Member member) {
        await().atMost(Duration.ofSeconds(30)).until(() -> V3Clients.isHealthy(member.endpoint()));
    }

    static void pass(Duration time) {
        long begin = System.nanoTime();
        await().atMost(time.plusSeconds(5)).until(() -> System.nanoTime() - begin > time.toNanos());
    }
}
