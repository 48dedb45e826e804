package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.EventListener;

/** Observes the thread that writes the first request body of a transport. */
final class UploadWriter extends EventListener {
    /** About half a second. Counting polls instead of time keeps a JVM pause from looking like a blocked write. */
    private static final int POLLS_UNTIL_BLOCKED = 100;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final CompletableFuture<Long> threadId = new CompletableFuture<>();
    private volatile boolean hasFailed;
    private long cpuTime; // This field and the next are confined to the test thread.
    private int pollsWithoutProgress;

    @Override
    public void requestBodyStart(Call call) {
        threadId.complete(Thread.currentThread().threadId());
    }

    @Override
    public void requestFailed(Call call, IOException failure) {
        hasFailed = true;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /**
     * Waits until the socket is full, which can take seconds with TLS in a new JVM. OkHttp has no event for this, so
     * the method waits until the writer thread stays in native code without using CPU time.
     */
    void awaitBlocked(Timeouts timeouts) throws InterruptedException {
        timeouts.await(() -> threadId.isDone() && staysBlocked(threadId.join()), "the upload fills the socket");
    }

    private boolean staysBlocked(long id) {
        long before = cpuTime;
        cpuTime = threads.getThreadCpuTime(id);
        ThreadInfo thread = threads.getThreadInfo(id);
        boolean isStill = cpuTime == before && thread != null && thread.isInNative();
        pollsWithoutProgress = isStill ? pollsWithoutProgress + 1 : 0;
        return pollsWithoutProgress >= POLLS_UNTIL_BLOCKED;
    }
}
