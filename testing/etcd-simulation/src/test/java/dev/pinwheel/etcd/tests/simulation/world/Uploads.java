package dev.pinwheel.etcd.tests.simulation.world;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Records how long a large request may have delayed its client's failover (F13.9). Until the request has had time to
 * upload, the client cannot distinguish a slow link from a hung member, or from a host that accepts no connection.
 */
final class Uploads {
    /** The time to upload one byte at 2 Mbit/s. */
    private static final Duration TIME_FOR_A_BYTE = Duration.ofNanos(4_000);

    private static final int LARGE_REQUEST = 16 * 1024;

    private Uploads() {}

    static void onAbandoned(Scheduler scheduler, String client, Duration startedAt, int bytes) {
        if (bytes > LARGE_REQUEST) {
            Duration uploaded = startedAt.plus(TIME_FOR_A_BYTE.multipliedBy(bytes));
            Duration end = Collections.min(List.of(scheduler.now(), uploaded));
            scheduler
                    .trace()
                    .add(new EnvironmentEvent(EnvironmentEvent.Kind.UNANSWERED_UPLOAD, client, startedAt, end));
        }
    }
}
