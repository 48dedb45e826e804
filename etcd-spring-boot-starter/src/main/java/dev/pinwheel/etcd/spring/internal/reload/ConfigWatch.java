package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.config.Imports;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** A thread that reads the imports after each change. It tries again after every failure, until it is stopped. */
final class ConfigWatch {
    private static final Log LOG = LogFactory.getLog(ConfigWatch.class);
    private static final long MORE_CHANGES_MILLIS = 100;
    private static final long RETRY_STEP_MILLIS = 250;
    private static final long LONGEST_WAIT_MILLIS = 5_000;

    private final Imports imports;
    private final EtcdClient etcd;
    private final Consumer<Imports.Snapshot> consumer;
    private final Semaphore changes = new Semaphore(0);
    private final Thread thread;
    private volatile boolean isStopped;

    /** The failures since the last success. Only the thread uses it. */
    private long failures;

    ConfigWatch(Imports imports, EtcdClient etcd, Consumer<Imports.Snapshot> consumer) {
        this.imports = imports;
        this.etcd = etcd;
        this.consumer = consumer;
        thread = new Thread(this::run, "etcd-config-watch");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Asks for another read, unless the request comes from a reload. */
    void refresh() {
        if (!thread.equals(Thread.currentThread())) {
            changes.release();
        }
    }

    void stop() {
        isStopped = true;
        thread.interrupt();
        try {
            thread.join(LONGEST_WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            if (!imports.properties().config().watch()) {
                changes.acquire();
            }
            while (!isStopped) {
                try {
                    follow();
                } catch (RuntimeException e) {
                    if (failures++ == 0 && !isStopped) {
                        LOG.warn(imports + " cannot be followed for now, so the configuration stays as it is: "
                                + e.getMessage());
                    }
                    Thread.sleep(Math.min(failures * RETRY_STEP_MILLIS, LONGEST_WAIT_MILLIS));
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Begins with a read, which brings the changes since the import or since the last failure. */
    private void follow() throws InterruptedException {
        Imports.Snapshot first = imports.read(etcd);
        CompletableFuture<Void> end = new CompletableFuture<>();
        try {
            if (imports.properties().config().watch()) {
                WatchOptions options = WatchOptions.from(first.position()).snapshotAfterGap();
                first.entries()
                        .keySet()
                        .forEach(prefix -> etcd.async()
                                .kv()
                                .watch(KeyRange.prefix(prefix), options)
                                .subscribe(new Signal(end)));
            }
            consumer.accept(first);
            while (!isStopped) {
                if (changes.tryAcquire(LONGEST_WAIT_MILLIS, TimeUnit.MILLISECONDS) && !end.isDone()) {
                    Thread.sleep(MORE_CHANGES_MILLIS);
                    changes.drainPermits();
                    consumer.accept(imports.read(etcd));
                }
                // A watch that etcd refuses fails soon after a good read, and that is no recovery.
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

    /** Wakes the thread. The first failure of one watch ends all of them. */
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
