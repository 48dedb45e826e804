package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to notify each stream's listener of received frames. Used only by the reading thread.
 *
 * <p>Over TLS, etcd sends a response's headers, body and trailers separately. Waking the caller for each part costs
 * more than the rest of the call, so notifications are briefly delayed if the caller is waiting for the whole response.
 */
final class CallerWakeups {
    /**
     * How long to delay reporting a partial response. The caller only needs partial responses to distinguish a slow
     * server from an unresponsive one.
     */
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

    /** Sends the notifications that are due. Returns whether any stream had something to report. */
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
