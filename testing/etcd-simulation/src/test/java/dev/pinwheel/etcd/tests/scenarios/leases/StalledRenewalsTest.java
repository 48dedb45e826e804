package dev.pinwheel.etcd.tests.scenarios.leases;

import static dev.pinwheel.etcd.tests.scenarios.Timing.ONE_MEMBER;
import static dev.pinwheel.etcd.tests.scenarios.Timing.assertTakes;
import static dev.pinwheel.etcd.tests.scenarios.Timing.hitNext;
import static dev.pinwheel.etcd.tests.scenarios.Timing.sent;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.world.EndpointLayout;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the backup renewals, which keep leases alive while a slow watch stalls the connection for streams. */
class StalledRenewalsTest {
    private static final String RENEWAL = "Lease/LeaseKeepAlive";
    private static final Duration TTL = ofSeconds(15);
    private static final Duration RENEWAL_TIMEOUT = ofSeconds(2);

    @ParameterizedTest // L2.2
    @EnumSource
    void stall_costsNoLock(EndpointLayout layout) {
        for (int seconds : new int[] {2, 3, 5, 15, 90}) {
            World.run(WorldOptions.of(seconds).withEndpointLayout(layout), world -> {
                Duration ttl = ofSeconds(seconds);
                EtcdClient client = stall(world, world.client("client"));
                try (Lock lock = client.locks().withTtl(ttl).acquire("job")) {
                    world.sleep(ttl.multipliedBy(5));

                    assertThat(lock.isHeld()).isTrue();
                }
            });
        }
    }

    @Test // L2.2
    void stall_thatHasEnded_leavesNoBackupsOrProbes() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = stall(world, world.client("client"));
            world.keep(client.leases().grant(TTL));
            EtcdClient control = world.client("control");
            world.keep(control.kv().watch(KeyRange.key("k")));
            world.sleep(TTL);
            world.heal();
            world.keep(control.leases().grant(TTL));
            world.sleep(TTL);
            int before = world.requests().size();
            long renewals = sent(world, RENEWAL);

            world.sleep(ofMinutes(1));

            assertThat(sent(world, RENEWAL) - renewals).isEqualTo(2 * 12);
            assertThat(sentBy(world, "client", before)).isCloseTo(sentBy(world, "control", before), within(2L));
        });
    }

    /** The client makes no call after the outage, so no response to a call can clear what a failed backup has set. */
    @ParameterizedTest // L2.2
    @CsvSource({"1, 15, 8", "3, 15, 8", "3, 60, 30"})
    void outage_thatHasEnded_leavesNoEndpointSuspect(int members, int ttlSeconds, int outageSeconds) {
        for (int seed = 1; seed <= 2; seed++) {
            Duration beforeOutage = ofSeconds(60 + 7 * seed);
            World.run(WorldOptions.of(seed).withMembers(members), world -> {
                EtcdClient client = world.client("c", builder -> builder.responseTimeout(ofSeconds(1)));
                Lease lease = world.keep(client.leases().grant(ofSeconds(ttlSeconds)));
                world.sleep(beforeOutage);
                world.network().cutOff("c");
                world.sleep(ofSeconds(outageSeconds));
                world.network().reconnect("c");

                world.sleep(ofMinutes(1));

                assertThat(lease.isAlive()).isTrue();
                assertThat(client.clientStats().suspects()).isZero();
            });
        }
    }

    /** Either connection may be unusable, and a short TTL leaves no time to try one after the other. */
    @ParameterizedTest // L2.2
    @ValueSource(ints = {2, 3})
    void retry_succeedsIfEitherConnectionWorks(int alsoSwallowed) {
        World.run(ONE_MEMBER, world -> {
            world.keep(world.client("client").leases().grant(TTL));
            world.requestFaults(request -> {
                long number = request.method().equals(RENEWAL) ? sent(world, RENEWAL) : 0;
                return number == 1 || number == alsoSwallowed ? RequestFault.REQUEST_SWALLOWED : RequestFault.NONE;
            });

            assertThat(timeFromFirstAttemptToRenewal(world)).isCloseTo(RENEWAL_TIMEOUT, ofMillis(10));
        });
    }

    @Test // L2.2
    void retry_atAnotherEndpoint_hasNoBackup() {
        World.run(WorldOptions.of(1), world -> {
            world.keep(world.client("client").leases().grant(TTL));
            hitNext(world, 1, RENEWAL, RequestFault.REQUEST_SWALLOWED);

            assertThat(timeFromFirstAttemptToRenewal(world)).isCloseTo(RENEWAL_TIMEOUT, ofMillis(10));
            assertThat(sent(world, RENEWAL)).isEqualTo(2);
        });
    }

    @Test // L2.3
    void renew_duringAStall_succeedsThroughTheBackup() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = stall(world, world.client("client"));
            long id = client.leases().grantOnce(TTL);

            assertTakes(world, ofMillis(500), () -> client.leases().renew(id));
            assertTakes(
                    world,
                    ofMillis(200),
                    () -> client.withDeadline(ofMillis(400)).leases().renew(id));
            assertThatThrownBy(() -> client.leases().renew(id + 1)).isInstanceOf(RefusedException.class);

            world.sleep(ofMillis(10));
            assertThat(world.remainingResources().exchanges()).doesNotContain(RENEWAL);
        });
    }

    @Test // L2.3
    void renew_withAShortResponseTimeout_sendsTheBackupSooner() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = stall(world, world.client("client", builder -> builder.responseTimeout(ofMillis(300))));
            long id = client.leases().grantOnce(TTL);

            assertTakes(world, ofMillis(150), () -> client.leases().renew(id));
        });
    }

    @Test // L2.3
    void renew_withAPromptResponse_hasNoBackup() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = world.client("client");
            client.leases().renew(client.leases().grantOnce(TTL));
            world.sleep(ofSeconds(1));

            assertThat(sent(world, RENEWAL)).isEqualTo(1);
        });
    }

    @Test // L2.3
    void keepAlive_duringAStall_keepsTheShortestLease() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = stall(world, world.client("client"));
            try (Lease lease = client.leases().keepAlive(client.leases().grantOnce(ofSeconds(2)))) {
                world.sleep(TTL);

                assertThat(lease.isAlive()).isTrue();
            }
        });
    }

    @Test // L14
    void close_whileABackupIsWaiting_revokesTheLeaseAndLeavesNothing() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = world.client("client");
            world.keep(client.leases().grant(TTL));
            hitNext(world, Integer.MAX_VALUE, RENEWAL, RequestFault.RESPONSE_SWALLOWED);
            assertThat(world.awaitUntil(() -> sent(world, RENEWAL) == 3, TTL)).isTrue();

            assertTakes(world, Duration.ZERO, client::close);

            world.sleep(ofMillis(10));
            assertThat(world.remainingResources().isEmpty())
                    .as("%s", world.remainingResources())
                    .isTrue();
            assertThat(world.uncaught()).isEmpty();
        });
    }

    private static EtcdClient stall(World world, EtcdClient client) {
        world.keep(client.kv().watch(KeyRange.key("k")));
        world.network().stallRenewalsBehindWatches();
        return client;
    }

    private static Duration timeFromFirstAttemptToRenewal(World world) {
        world.awaitUntil(() -> !world.cluster().renewals().isEmpty(), TTL);
        Request first = world.requests().stream()
                .filter(request -> request.method().equals(RENEWAL))
                .findFirst()
                .orElseThrow();
        return world.cluster().renewals().get(0).sentAt().minus(first.sentAt());
    }

    private static long sentBy(World world, String client, int firstRequest) {
        return world.requests().stream()
                .skip(firstRequest)
                .filter(request -> request.client().equals(client))
                .count();
    }
}
