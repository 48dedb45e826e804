package dev.pinwheel.etcd.tests.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a client needs for its watches must not grow without a limit, nor be taken from its other work. */
class ManyWatchesTest {
    private static final String WATCH = "Watch/Watch";

    @Test // V2.10
    void watchesAndMirrors_leaveTheTimerOfLeasesAlone() {
        World.run(WorldOptions.of(1), world -> {
            Set<String> threads = new HashSet<>();
            world.mishaps(request -> {
                if (request.method().equals(WATCH) || isFirstConfirmation(request)) {
                    threads.add(Thread.currentThread().getName());
                }
                return Mishap.NONE;
            });
            EtcdClient client = world.client("a");
            world.keep(client.locks().acquire("lock"));
            world.keep(client.kv().mirror(KeyRange.prefix("keys/")));
            List<Watcher> watchers = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                watchers.add(world.keep(client.kv().watch(KeyRange.key("keys/" + i))));
            }
            world.sleep(ofSeconds(6));

            world.cluster().freeze(watchRequests(world).get(0).member());
            world.sleep(ofSeconds(6));
            world.cluster().put("keys/19", "1");

            assertThat(watchers.get(19).next(ofSeconds(1))).containsInstanceOf(WatchEvent.Put.class);
            assertThat(threads).contains("etcd-watches-1").doesNotContain("etcd-timer-1");
        });
    }

    /** A later read of the mirror may fail over, which is a step of the client's timer as for any call. */
    private static boolean isFirstConfirmation(Request request) {
        return request.method().equals("KV/Range") && request.sentAt().toSeconds() == 5;
    }

    private static List<Request> watchRequests(World world) {
        return world.requests().stream()
                .filter(request -> request.method().equals(WATCH))
                .toList();
    }
}
