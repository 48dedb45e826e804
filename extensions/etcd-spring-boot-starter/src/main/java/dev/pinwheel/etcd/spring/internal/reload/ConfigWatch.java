package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.spring.internal.client.DaemonThreads;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import dev.pinwheel.etcd.spring.internal.config.Imports;
import dev.pinwheel.etcd.spring.internal.config.Snapshot;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** A thread that reads the imports after each change. It tries again after every failure, until it is stopped. */
final class ConfigWatch {
    static final Outcome STOPPED = new Outcome.NotRead("the application is not running");
    private static final Log LOG = LogFactory.getLog(ConfigWatch.class);
    private static final long MORE_CHANGES_MILLIS = 100;
    private static final long RETRY_STEP_MILLIS = 250;
    private static final long MAX_WAIT_MILLIS = 5_000;
    private static final long ASK_FOR_RIGHTS_MILLIS = 30_000;
    private static final long MAX_REQUEST_SECONDS = 60;

    private final Imports imports;
    private final EtcdClient etcd;
    private final Reload reload;
    private final ConfigStatus status;
    private final Semaphore changes = new Semaphore(0);
    private final BlockingQueue<CompletableFuture<Outcome>> requests = new LinkedBlockingQueue<>();
    private final Thread thread;
    private volatile boolean isStopped;
    private volatile @Nullable Snapshot last;

    /** The number of consecutive failures. Confined to the watch thread. */
    private long failures;

    ConfigWatch(Imports imports, @Nullable Snapshot last, EtcdClient etcd, Reload reload, ConfigStatus status) {
        this.imports = imports;
        this.last = last;
        this.etcd = BackgroundView.of(etcd);
        this.reload = reload;
        this.status = status;
        thread = DaemonThreads.newThread("etcd-config-watch", this::run);
    }

    void start() {
        thread.start();
    }

    /** Requests another read, unless called from within a reload. */
    void refresh() {
        if (!thread.equals(Thread.currentThread())) {
            changes.release();
        }
    }

    /** Waits for a read that starts after this call. */
    Outcome refreshAndWait() {
        CompletableFuture<Outcome> request = new CompletableFuture<>();
        requests.add(request);
        changes.release();
        if (isStopped) {
            request.complete(STOPPED);
        }
        Outcome late = new Outcome.NotRead("the reload has not ended within " + MAX_REQUEST_SECONDS + " s");
        return request.completeOnTimeout(late, MAX_REQUEST_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Stops the thread, and returns the last snapshot so that a new {@code ConfigWatch} can continue from it. */
    @Nullable
    Snapshot stop() {
        isStopped = true;
        thread.interrupt();
        requests.forEach(request -> request.complete(STOPPED));
        try {
            thread.join(MAX_WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return last;
    }

    private void run() {
        try {
            if (!imports.properties().config().watch()) {
                changes.acquire();
            }
            while (!isStopped) {
                try {
                    follow();
                } catch (InterruptedException stopped) {
                    throw stopped;
                } catch (Throwable e) {
                    if (!isStopped) {
                        failed(e);
                        awaitChange(Math.min(failures * RETRY_STEP_MILLIS, MAX_WAIT_MILLIS));
                    }
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void failed(Throwable failure) {
        status.readFailed(reason(failure));
        if (failures++ == 0) {
            LOG.warn(imports + " cannot be followed for now, so the configuration stays as it is: " + reason(failure));
        }
    }

    private static String reason(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getName());
    }

    /**
     * Reads the imports to catch up on changes since startup or the last failure, and then watches them. Returns when a
     * permission change alters the readable ranges, so that the caller starts new watches.
     */
    private void follow() throws InterruptedException {
        Snapshot first = read();
        boolean watches = imports.properties().config().watch();
        CompletableFuture<Void> end = new CompletableFuture<>();
        try {
            if (watches) {
                WatchOptions options = WatchOptions.from(first.position()).snapshotAfterGap();
                first.readable()
                        .forEach(
                                range -> etcd.async().kv().watch(range, options).subscribe(new Signal(end)));
            }
            // Poll while a permission is missing, because granting one does not trigger a watch event.
            boolean lacksRights = watches && imports.report(first).state() != ConfigStatus.State.CURRENT;
            while (!isStopped) {
                boolean hasChanged = awaitChange(failures > 0 ? MAX_WAIT_MILLIS : ASK_FOR_RIGHTS_MILLIS);
                if ((hasChanged || lacksRights)
                        && !end.isDone()
                        && !read().readable().equals(first.readable())) {
                    return;
                }
                // Throw any watch failure before declaring recovery, because etcd may allow the read and then reject
                // the watch.
                if (end.isDone()) {
                    end.join();
                }
                if (failures > 0) {
                    failures = 0;
                    LOG.info(imports + " is followed again");
                }
            }
        } finally {
            end.complete(null);
        }
    }

    /**
     * Waits for a change, and returns whether there was one. Debounces briefly, because changes often come in bursts.
     */
    private boolean awaitChange(long millis) throws InterruptedException {
        boolean hasChanged = changes.tryAcquire(millis, TimeUnit.MILLISECONDS);
        if (hasChanged) {
            Thread.sleep(MORE_CHANGES_MILLIS);
            changes.drainPermits();
        }
        return hasChanged;
    }

    private Snapshot read() {
        List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
        requests.drainTo(waiting);
        try {
            Snapshot snapshot = imports.read(etcd, last);
            last = snapshot;
            Outcome outcome = reload.apply(snapshot);
            // Clear any interrupt left by a listener, so that it does not end this thread. stop() still works, because
            // it also sets isStopped.
            Thread.interrupted();
            waiting.forEach(request -> request.complete(outcome));
            return snapshot;
        } catch (Throwable e) {
            waiting.forEach(request -> request.complete(new Outcome.NotRead(reason(e))));
            throw e;
        }
    }

    /** Wakes the watch thread on each event. If one watch fails, all are cancelled. */
    private final class Signal implements Flow.Subscriber<WatchEvent> {
        private final CompletableFuture<Void> end;

        Signal(CompletableFuture<Void> end) {
            this.end = end;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The thread reports the failure.
        public void onSubscribe(Flow.Subscription subscription) {
            end.whenComplete((result, failure) -> subscription.cancel());
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(WatchEvent event) {
            changes.release();
        }

        @Override
        public void onError(Throwable failure) {
            if (end.completeExceptionally(failure)) {
                changes.release();
            }
        }

        @Override
        public void onComplete() {
            onError(new IllegalStateException("the watch has ended"));
        }
    }
}
