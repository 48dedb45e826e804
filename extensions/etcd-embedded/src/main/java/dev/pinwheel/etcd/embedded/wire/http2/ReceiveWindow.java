package dev.pinwheel.etcd.embedded.wire.http2;

/** Tracks how many bytes of a body the peer may send. Not thread-safe. */
public final class ReceiveWindow {
    private final int size;
    private int received;
    private int used;

    public ReceiveWindow(int size) {
        this.size = size;
    }

    /** Counts received bytes, and returns whether the peer was allowed to send them. */
    public boolean receive(int bytes) {
        received += bytes;
        return received <= size;
    }

    /** Counts bytes that are no longer in memory, and returns the increment to send, or 0 if it can wait. */
    public int release(int bytes) {
        used += bytes;
        if (used < size / 4) {
            return 0;
        }
        int increment = used;
        received -= used;
        used = 0;
        return increment;
    }
}
