package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.tests.simulation.Fault.Place;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Leaves some writes of a client in doubt, and disturbs the next request for the same keys, too. A script counts
 * requests, and so misses an operation that comes late or between others. This follows the operation by its keys.
 */
final class DoubtfulWrites {
    private static final int MAX_WRITES = 3;

    private final Place at;
    private final Duration end;
    private final SplittableRandom random;
    private List<Bytes> keysInDoubt = List.of();
    private int writes;

    private DoubtfulWrites(Place at, Duration end) {
        this.at = at;
        this.end = end;
        this.random = new SplittableRandom(at.variant());
    }

    static void begin(World world, Place at) {
        world.network().beforeRequest(new DoubtfulWrites(at, world.now().plus(at.duration()))::onRequest);
        at.later(() -> {});
    }

    private void onRequest(Request request) {
        if (!request.client().equals(at.client())
                || request.isProbe()
                || request.sentAt().compareTo(end) > 0) {
            return;
        }
        if (!keysInDoubt.isEmpty() && !Collections.disjoint(keysInDoubt, request.keys())) {
            disturbSequel();
        } else if (request.isWrite() && !request.keys().isEmpty() && writes < MAX_WRITES && random.nextInt(3) == 0) {
            writes++;
            keysInDoubt = request.keys();
            leaveInDoubt();
        }
    }

    private void disturbSequel() {
        if (random.nextInt(4) == 0) {
            leaveInDoubt();
        } else {
            keysInDoubt = List.of();
            Script.Disturb change = new Script.Disturb(one(RandomScripts.AIMED), random.nextInt(1000));
            at.run().after(Duration.ZERO, () -> at.run().performNow(at.client(), change));
        }
    }

    private void leaveInDoubt() {
        at.run().performNow(at.client(), new Script.Hit(one(RandomScripts.DOUBTS), 0));
    }

    private <T> T one(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
