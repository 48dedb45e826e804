package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.client.DaemonThreads;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Reports a reload that does not finish. Before Spring Cloud recreates a {@code @RefreshScope} bean, it waits
 * indefinitely for the bean's running methods. Watches one reload at a time, on a thread that ends with the reload.
 */
final class ReloadWatchdog {
    /** Long enough for beans that open connections when they are recreated. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final Log LOG = LogFactory.getLog(ReloadWatchdog.class);

    private final ConfigStatus status;
    private final Duration timeout;
    private volatile CountDownLatch finished = new CountDownLatch(0);
    private volatile boolean isStopped;

    ReloadWatchdog(ConfigStatus status, Duration timeout) {
        this.status = status;
        this.timeout = timeout;
    }

    /** Runs the reload on the calling thread. When this returns, the status is what it was before. */
    <T> T watch(Supplier<T> reload) {
        Optional<ConfigStatus.Report> before = status.report();
        finished = new CountDownLatch(1);
        CompletableFuture<Boolean> hasWarned = CompletableFuture.supplyAsync(
                this::warnAfterTimeout,
                task -> DaemonThreads.newThread("etcd-config-watchdog", task).start());
        try {
            return reload.get();
        } finally {
            finished.countDown();
            // Waiting here keeps a late warning from overwriting the outcome.
            if (hasWarned.join()) {
                before.ifPresent(status::reloadUnblocked);
                LOG.info("the configuration reload is no longer blocked");
            }
        }
    }

    /** Ends the thread, even if the reload is still blocked. */
    void stop() {
        isStopped = true;
        finished.countDown();
    }

    private boolean warnAfterTimeout() {
        try {
            if (isStopped || finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
        String reason = "the configuration reload has not finished within " + timeout.toSeconds()
                + " s and is blocking later changes. Look for a long-running method in a @RefreshScope bean, or check"
                + " what the etcd-config-watch thread is waiting for";
        status.reloadBlocked(reason);
        LOG.warn(reason);
        return true;
    }
}
