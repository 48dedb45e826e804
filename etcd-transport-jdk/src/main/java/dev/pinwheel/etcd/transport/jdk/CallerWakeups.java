package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to tell each stream's listener what has arrived. Only for the thread that reads.
 *
 * <p>Over TLS, etcd sends the head, the body and the trailers of a response one by one. To wake a caller for each costs
 * more than the rest of its call. So a caller that sleeps until its whole response is there hears of the parts later.
 */
final class CallerWakeups {
    /** How long a part waits for the rest. The caller needs it only to tell a slow response from none. */
    static final long HOLD_MILLIS = 10;

    private final List<Stream> streams = new ArrayList<>();
    private long heldSince;
    private boolean isHolding;

    void add(Stream stream) {
        if (!stream.needsReport) {
            stream.needsReport = true;
            streams.add(stream);
        }
    }

    /** Returns whether {@link #report} has to be called again within {@link #HOLD_MILLIS}. */
    boolean isHolding() {
        return isHolding;
    }

    /** Tells the listeners what they need now. Returns whether any stream had something to report. */
    boolean report() {
        return report(!isHolding || System.nanoTime() - heldSince < TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS));
    }

    void reportAll() {
        report(false);
    }

    private boolean report(boolean mayHold) {
        int count = streams.size();
        int held = 0;
        for (int i = 0; i < count; i++) {
            Stream stream = streams.get(i);
            if (mayHold && stream.sleepsUntilRest()) {
                streams.set(held++, stream);
            } else {
                stream.needsReport = false;
                stream.report();
            }
        }
        streams.subList(held, count).clear();
        if (held > 0 && !isHolding) {
            heldSince = System.nanoTime();
        }
        isHolding = held > 0;
        return count > 0;
    }
}
