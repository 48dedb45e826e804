package dev.pinwheel.etcd.tests.scenarios.watches;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.tests.simulation.world.EndpointLayout;
import dev.pinwheel.etcd.tests.simulation.world.LaneFault;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the extra connection of a slow watch (F24). */
class WatchLanesTest {
    private static final WorldOptions BALANCED = WorldOptions.of(1).withEndpointLayout(EndpointLayout.BALANCER);
    private static final String KEY = "report";
    private static final String LARGE_VALUE = "x".repeat(1 << 20);

    /** Enough large values to fill a watch's buffer. */
    private static final int OVERFLOW = 19;

    static Stream<Arguments> faultsAndSetups() {
        return Stream.of(LaneFault.REFUSED, LaneFault.HUNG, LaneFault.OTHER_CLUSTER)
                .flatMap(fault -> Stream.of(
                        Arguments.of(fault, BALANCED),
                        Arguments.of(fault, BALANCED.withLogin(true)),
                        Arguments.of(fault, WorldOptions.of(1)),
                        Arguments.of(fault, WorldOptions.of(1).withLogin(true))));
    }

    @ParameterizedTest // F24.2
    @MethodSource("faultsAndSetups")
    void laneFails_watchContinuesAndNothingElseNotices(LaneFault fault, WorldOptions options) {
        World.run(options, world -> {
            List<EndpointEvent> troubles = new ArrayList<>();
            EtcdClient client = world.client("a", builder -> builder.listener(recording(troubles)));
            Lock lock = world.keep(client.locks().withTtl(ofSeconds(5)).acquire("job"));
            Watcher watcher = overflowing(world, client);
            int member = lastWatchRequest(world).member();
            world.network().breakNewLanes(fault);

            take(watcher, OVERFLOW, ofSeconds(3));
            world.sleep(ofSeconds(10));
            client.kv().put(KEY, "later");

            take(watcher, 1, ofSeconds(1));
            assertThat(lastWatchRequest(world).member()).isEqualTo(member);
            assertThat(lock.isHeld()).isTrue();
            assertThat(troubles).isEmpty();
            assertThat(world.network().otherClusterCommits()).isEmpty();
        });
    }

    @ParameterizedTest // F24.4
    @EnumSource(names = {"REFUSED", "HUNG", "OTHER_CLUSTER"})
    void laneFailedOnce_slowWatchGetsAnotherAfterAMinute(LaneFault fault) {
        World.run(BALANCED, world -> {
            Watcher watcher = overflowing(world, world.client("a"));
            world.network().breakNewLanes(fault);
            take(watcher, OVERFLOW, ofSeconds(3));
            world.network().breakNewLanes(LaneFault.NONE);
            putLargeValues(world, OVERFLOW);
            take(watcher, OVERFLOW, ofSeconds(1));
            world.sleep(ofSeconds(45));
            putLargeValues(world, OVERFLOW);
            take(watcher, OVERFLOW, ofSeconds(1));
            assertThat(isOnLane(world)).as("on a lane within a minute").isFalse();

            world.sleep(ofSeconds(20));
            putLargeValues(world, OVERFLOW);
            take(watcher, OVERFLOW, ofSeconds(1));

            assertThat(isOnLane(world)).as("on a lane after a minute").isTrue();
        });
    }

    /** Behind HAProxy, a paused stream would block the lease renewals on its connection. */
    @ParameterizedTest // V2.7
    @ValueSource(booleans = {true, false})
    void noLane_fullBufferCancelsTheWatchInsteadOfPausingItsStream(boolean hasProbes) {
        World.run(BALANCED, world -> {
            EtcdClient client = hasProbes
                    ? world.client("a")
                    : world.client("a", builder -> builder.livenessProbeAfter(Duration.ZERO));
            Watcher watcher = overflowing(world, client);
            world.network().breakNewLanes(LaneFault.REFUSED);
            take(watcher, OVERFLOW, ofSeconds(3));
            if (hasProbes) {
                putLargeValues(world, OVERFLOW); // The failed lane has returned the watch to the shared stream.
                take(watcher, OVERFLOW, ofSeconds(1));
            }
            Request dedicated = lastWatchRequest(world);

            putLargeValues(world, OVERFLOW);
            take(watcher, OVERFLOW, ofSeconds(1));

            assertThat(lastWatchRequest(world)).isNotSameAs(dedicated);
        });
    }

    @ParameterizedTest // F24.3
    @EnumSource
    void memberOfTheLaneHangs_watchMovesInSeconds(EndpointLayout layout) {
        World.run(WorldOptions.of(1).withEndpointLayout(layout), world -> {
            Watcher watcher = onLane(world);
            world.cluster().freeze(lastWatchRequest(world).member());
            world.sleep(ofSeconds(3));

            world.cluster().put(KEY, "later");

            take(watcher, 1, ofMillis(1500));
        });
    }

    /** HAProxy's HTTP/2 mode holds back every response on a connection while one of its streams is blocked. */
    @Test // F24.3
    void pausedListenerBlocksTheProbes_watchKeepsItsLane() {
        World.run(BALANCED, world -> {
            Watcher watcher = onLane(world);
            putLargeValues(world, 4);
            Request last = lastWatchRequest(world);
            world.requestFaults(
                    request -> world.network().isOnLane(request) ? RequestFault.RESPONSE_SWALLOWED : RequestFault.NONE);

            world.sleep(ofSeconds(20));
            take(watcher, 3, ofSeconds(1));

            assertThat(lastWatchRequest(world)).isSameAs(last);
        });
    }

    @Test // F24.5
    void watchHasCaughtUp_laneCarriesNothing() {
        World.run(BALANCED, world -> {
            onLane(world);
            world.sleep(ofSeconds(15));
            int before = world.requests().size();

            world.sleep(ofMinutes(2));

            assertThat(world.requests().stream().skip(before)).isNotEmpty().noneMatch(world.network()::isOnLane);
        });
    }

    private static Watcher onLane(World world) {
        Watcher watcher = overflowing(world, world.client("a"));
        take(watcher, OVERFLOW, ofSeconds(1));
        assertThat(isOnLane(world)).isTrue();
        return watcher;
    }

    private static Watcher overflowing(World world, EtcdClient client) {
        Watcher watcher = world.keep(client.kv().watch(KeyRange.key(KEY)));
        world.sleep(ofSeconds(1));
        putLargeValues(world, OVERFLOW);
        return watcher;
    }

    private static void putLargeValues(World world, int count) {
        for (int i = 0; i < count; i++) {
            world.cluster().put(KEY, LARGE_VALUE);
            world.sleep(ofMillis(10));
        }
    }

    private static void take(Watcher watcher, int count, Duration forEach) {
        for (int i = 0; i < count; i++) {
            assertThat(watcher.next(forEach)).as("event %d", i).containsInstanceOf(WatchEvent.Put.class);
        }
    }

    private static boolean isOnLane(World world) {
        return world.network().isOnLane(lastWatchRequest(world));
    }

    /** Returns the request that last created the watch. */
    private static Request lastWatchRequest(World world) {
        return world.requests().stream()
                .filter(request -> request.method().equals("Watch/Watch"))
                .filter(request -> request.keys().contains(Bytes.utf8(KEY)))
                .reduce((_, later) -> later)
                .orElseThrow();
    }

    private static ClientListener recording(List<EndpointEvent> troubles) {
        return new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                troubles.add(event);
            }

            @Override
            public void endpointSuspected(EndpointEvent event) {
                troubles.add(event);
            }
        };
    }
}
