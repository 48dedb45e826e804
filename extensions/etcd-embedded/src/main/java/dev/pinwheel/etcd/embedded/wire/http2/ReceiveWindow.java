package dev.pinwheel.etcd.embedded.wire.http2;

/** An inbound flow-control window: how many DATA bytes the peer may send. Not thread-safe. */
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

    /** Records consumed bytes. Returns the WINDOW_UPDATE increment to send, or 0 if no update is due yet. */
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
