package dev.pinwheel.etcd.testing;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Fills the heap of a small JVM for a while. */
public final class FullHeap {
    private volatile @Nullable Object rows;

    @SuppressWarnings("UnusedVariable") // Only occupies memory.
    private volatile @Nullable Object spare;

    /** Runs an action with only {@code room} bytes free, and then keeps the heap full for {@code millis}. */
    public void during(int room, long millis, Runnable action) {
        hold(1); // Links the methods while that is still possible.
        spare = new byte[room];
        try {
            fill(4_000);
            fill(1);
            fill(1);
            spare = null;
            action.run();
            hold(millis);
        } finally {
            rows = null;
        }
    }

    private void fill(int size) {
        try {
            while (true) {
                @Nullable Object[] row = new Object[size];
                row[0] = rows;
                rows = row;
            }
        } catch (OutOfMemoryError _) {
            // No further row of this size fits.
        }
    }

    /** Waits without allocating. */
    public static void hold(long millis) {
        long end = System.nanoTime() + millis * 1_000_000;
        do {
            LockSupport.parkNanos(end - System.nanoTime());
        } while (end - System.nanoTime() > 0);
    }
}
