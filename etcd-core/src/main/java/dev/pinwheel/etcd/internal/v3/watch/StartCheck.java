package dev.pinwheel.etcd.internal.v3.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Holds back a watch's responses while a read checks that the watch's start revision is not compacted (V1.4). A member
 * that {@linkplain MemberVersion#hidesCompactions() hides a compaction} continues with later changes, and delivering
 * them would move the watch's position past the lost ones. Only the watch's steps use this class.
 */
final class StartCheck {
    private final Future<?> read;
    private final Backlog backlog;
    private final List<Runnable> held = new ArrayList<>();
    private long heldBytes;

    StartCheck(Future<?> read, Backlog backlog) {
        this.read = read;
        this.backlog = backlog;
    }

    /** Postpones the handling of a response. Its size counts towards the backlog, which bounds the memory. */
    void hold(Runnable handleResponse, int size) {
        held.add(handleResponse);
        heldBytes += size;
        backlog.reserve(size);
    }

    /** Stops waiting for the read, and returns the postponed steps in order. */
    List<Runnable> end() {
        backlog.release(heldBytes);
        read.cancel(true);
        return held;
    }
}
