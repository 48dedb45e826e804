package dev.pinwheel.etcd.tck.server;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes a server read and write unevenly, like a busy server on a real network. Applies to each connection separately.
 *
 * @param splitSeed chooses the bytes at which writes are split; 0 leaves them whole
 * @param pauseAfterBytes how many bytes the server reads before it stops reading for a while
 * @param pauseMillis how long the server stops reading
 */
public record Pacing(int splitSeed, int pauseAfterBytes, int pauseMillis) {
    static final Pacing EVEN = new Pacing(0, 0, 0);

    /** Usually enough for the client to read the first part of a write on its own. */
    private static final long SPLIT_NANOS = 100_000;

    /** Half of the splits fall within this many bytes of the start, where frame headers and chunk sizes are. */
    private static final int FRAMING_BYTES = 12;

    InputStream applyTo(InputStream source) {
        return pauseMillis == 0
                ? source
                : new FilterInputStream(source) {
                    private long total;

                    @Override
                    public int read(byte[] into, int start, int length) throws IOException {
                        int count = in.read(into, start, length);
                        if (total <= pauseAfterBytes && total + count > pauseAfterBytes) {
                            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                        }
                        total += Math.max(count, 0);
                        return count;
                    }
                };
    }

    OutputStream applyTo(OutputStream target) {
        return splitSeed == 0
                ? target
                : new FilterOutputStream(target) {
                    private final Random random = new Random(splitSeed);

                    @Override
                    public void write(byte[] bytes, int start, int length) throws IOException {
                        int first =
                                random.nextInt(1 + (random.nextBoolean() ? length : Math.min(length, FRAMING_BYTES)));
                        out.write(bytes, start, first);
                        LockSupport.parkNanos(SPLIT_NANOS);
                        out.write(bytes, start + first, length - first);
                    }
                };
    }
}
