package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.tests.simulation.Fault.Place;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Leaves some writes of a client in doubt, and disturbs what the client does about them. A script counts requests, and
 * so misses an operation that comes late or between others. This follows the operation by its keys.
 */
final class DoubtfulWrites {
    /** What follows the doubt. */
    enum Sequel {
        /** Others change what the next request for the same keys is about. */
        CHANGE(3),
        /** The client cannot find out for a while, and its application may give up meanwhile. */
        INTERRUPTION(1),
        /** Nothing, until the write or its response arrives after all. */
        LATE_ARRIVAL(5);

        /** How many writes one fault disturbs at most. */
        private final int writes;

        Sequel(int writes) {
            this.writes = writes;
        }
    }

    private static final List<Mishap> DELAYS = List.of(
            Mishap.HELD, Mishap.LATE_AFTER_RESET, Mishap.REQUEST_LATE, Mishap.REQUEST_LATE, Mishap.RESPONSE_LATE);

    private static final List<Fault> ENDINGS = List.of(Fault.CLOSE_CLIENT, Fault.CLOSE_CLIENT, Fault.CANCEL);

    /** The variants of a fault that outlasts a deadline, and so the wait of {@code close()}. */
    private static final List<Integer> LONG = List.of(3, 4);

    private final Place at;
    private final Sequel sequel;
    private final Duration end;
    private final SplittableRandom random;
    private List<Bytes> keysInDoubt = List.of();
    private int writesLeft;

    private DoubtfulWrites(Place at, Sequel sequel, Duration end) {
        this.at = at;
        this.sequel = sequel;
        this.end = end;
        this.random = new SplittableRandom(at.variant());
        this.writesLeft = sequel.writes;
    }

    static void begin(World world, Place at, Sequel sequel) {
        world.network().beforeRequest(new DoubtfulWrites(at, sequel, world.now().plus(at.duration()))::onRequest);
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
        } else if (request.isWrite() && !request.keys().isEmpty() && writesLeft > 0 && random.nextInt(3) == 0) {
            writesLeft--;
            disturbWrite(request);
        }
    }

    private void disturbWrite(Request write) {
        if (sequel == Sequel.LATE_ARRIVAL) {
            hit(one(DELAYS));
        } else if (sequel == Sequel.INTERRUPTION && random.nextBoolean()) {
            hit(Mishap.RESPONSE_SWALLOWED); // The client still waits, so no other request comes.
            interruptAfter(Duration.ofMillis(random.nextInt(5, 500)));
        } else {
            keysInDoubt = write.keys();
            hit(one(RandomScripts.DOUBTS));
        }
    }

    private void disturbSequel() {
        if (random.nextInt(4) == 0) {
            hit(one(RandomScripts.DOUBTS));
            return;
        }
        keysInDoubt = List.of();
        if (sequel == Sequel.INTERRUPTION) {
            interruptAfter(Duration.ZERO);
        } else {
            causeAfter(Duration.ZERO, one(RandomScripts.AIMED));
        }
    }

    private void interruptAfter(Duration delay) {
        switch (random.nextInt(4)) {
            case 0 -> causeAfter(delay, one(ENDINGS));
            case 1 -> {
                causeAfter(delay, new Script.Disturb(one(List.of(Fault.OUTAGE, Fault.CUT_OFF_CLIENT)), one(LONG)));
                causeAfter(delay.plusMillis(random.nextInt(1000)), one(ENDINGS));
            }
            default -> causeAfter(delay, one(RandomScripts.INTERRUPTIONS));
        }
    }

    private void causeAfter(Duration delay, Fault fault) {
        causeAfter(delay, new Script.Disturb(fault, random.nextInt(1000)));
    }

    private void causeAfter(Duration delay, Script.Disturb step) {
        at.run().after(delay, () -> at.run().performNow(at.client(), step));
    }

    private void hit(Mishap mishap) {
        at.run().performNow(at.client(), new Script.Hit(mishap, 0));
    }

    private <T> T one(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
