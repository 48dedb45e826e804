package dev.pinwheel.etcd.spi.support;

import dev.pinwheel.etcd.spi.HttpRequest;

/**
 * Sizes the HTTP/2 flow-control window of a download, such as a snapshot or a large range, to the link. Thread-safe.
 *
 * <p>The window is the number of bytes that arrived in the last 250 ms, but at least 1 MiB, and it never grows beyond
 * 16 MiB or the body limit. It doubles with each round trip on a fast link, and stays at 1 MiB below about 4 MB/s. A
 * fixed large window would queue other calls and lease renewals behind the download on a slow link.
 *
 * <p>A WINDOW_UPDATE cannot be revoked, so the window shrinks by withholding further updates. If the link suddenly
 * slows down, other calls wait for a whole window. The window is therefore also limited to four times the estimated
 * bandwidth-delay product, and stays at 1 MiB once a round trip has taken less than 5 ms. A round trip is measured from
 * granting credit to receiving the first byte that needed it, so a busy server or client makes it look longer.
 */
public final class DownloadWindow {
    /** The smallest window, in bytes. A stream must start with this window. */
    public static final int MIN_SIZE = 1024 * 1024;

    private static final int MAX_SIZE = 16 * MIN_SIZE;

    /**
     * The smallest update of a window that has grown. Larger steps would slow its growth, and smaller ones cost writes.
     */
    private static final int GROWN_UPDATE = MIN_SIZE / 8;

    /** Below this round-trip time, the smallest window already allows 100 MB/s or more. */
    private static final long LAN_ROUND_TRIP_NANOS = 5_000_000;

    /** An estimate is up to two round trips old, and the window must be able to double in each. */
    private static final int HEADROOM = 4;

    private static final int SLOTS = 10;
    private static final long SLOT_NANOS = 250_000_000 / SLOTS;

    private final int maxSize;
    private final int minUpdate;

    // Guarded by this.
    private final long[] arrivals = new long[SLOTS]; // A ring buffer with the bytes received in each time slot.
    private long recentBytes; // The sum of arrivals.
    private int slot;
    private long slotStart;
    private int unconsumed = MIN_SIZE; // Bytes that are buffered, in flight, or that the server may still send.
    private long credit = MIN_SIZE; // Bytes that are in flight, or that the server may still send.
    private long minRoundTrip = Long.MAX_VALUE;
    private long usefulSize = MIN_SIZE; // A larger window would only fill the link's queue.

    // The round trip being measured, guarded by this. The first one starts with the request.
    private long sampleStart;
    private int sampleWindow = MIN_SIZE;
    private long olderCredit; // What is left of the credit from before sampleStart. Negative between samples.

    /**
     * Creates the window for one stream.
     *
     * @param bodyLimit the value of {@link dev.pinwheel.etcd.spi.TransportConfig#bodyLimit()}
     * @param minUpdate the smallest WINDOW_UPDATE to send while the window has not grown, from 1 to {@link #MIN_SIZE}.
     *     A larger value keeps less data queued on a slow link
     * @param start the value of {@link System#nanoTime()} before the request was sent
     */
    public DownloadWindow(int bodyLimit, int minUpdate, long start) {
        if (minUpdate < 1 || minUpdate > MIN_SIZE) {
            throw new IllegalArgumentException("minUpdate must be between 1 and " + MIN_SIZE + ": " + minUpdate);
        }
        this.maxSize = Math.min(bodyLimit, MAX_SIZE);
        this.minUpdate = minUpdate;
        this.sampleStart = start;
    }

    /**
     * Returns whether the request's window may grow, which is the case if it has a fixed-length body. That excludes
     * watches, which may pause with a full window: a v3 watch streams its request body, and a v2 watch has none.
     */
    public static boolean appliesTo(HttpRequest request) {
        return !request.hasOpenBody() && request.body().isPresent();
    }

    /**
     * Records that bytes have arrived from the network.
     *
     * @param now the value of {@link System#nanoTime()}
     */
    public synchronized void onReceived(int bytes, long now) {
        advanceTo(now);
        arrivals[slot] += bytes;
        recentBytes += bytes;
        credit -= bytes;
        if (olderCredit >= 0 && bytes > olderCredit) {
            onRoundTrip(now - sampleStart);
        }
        olderCredit -= bytes;
    }

    /** A round trip takes longer than the minimum when data is queued, which means that the window is large enough. */
    private void onRoundTrip(long nanos) {
        minRoundTrip = Math.min(minRoundTrip, nanos);
        usefulSize = minRoundTrip < LAN_ROUND_TRIP_NANOS
                ? MIN_SIZE
                : (long) ((double) minRoundTrip / nanos * sampleWindow * HEADROOM);
    }

    /**
     * Records that received bytes have left the transport's buffer.
     *
     * @param now the value of {@link System#nanoTime()}
     * @return the increment that the caller must send in a WINDOW_UPDATE, or 0 if no update is due
     */
    public synchronized int onConsumed(int bytes, long now) {
        advanceTo(now);
        unconsumed -= bytes;
        int size = (int) Math.max(MIN_SIZE, Math.min(maxSize, Math.min(usefulSize, recentBytes)));
        int increment = size - unconsumed;
        if (increment < (size == MIN_SIZE ? minUpdate : GROWN_UPDATE)) {
            return 0;
        }
        if (olderCredit < 0) {
            sampleStart = now;
            sampleWindow = size;
            olderCredit = credit;
        }
        credit += increment;
        unconsumed = size;
        return increment;
    }

    /** Forgets the arrivals that are older than 250 ms. */
    private void advanceTo(long now) {
        while (recentBytes > 0 && now - slotStart >= SLOT_NANOS) {
            slot = (slot + 1) % SLOTS;
            slotStart += SLOT_NANOS;
            recentBytes -= arrivals[slot];
            arrivals[slot] = 0;
        }
        if (recentBytes == 0) {
            slotStart = now;
        }
    }
}
