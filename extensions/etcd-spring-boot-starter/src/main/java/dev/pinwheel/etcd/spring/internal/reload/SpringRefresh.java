package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.config.BindFailures;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.endpoint.RefreshEndpoint;

/**
 * One request's call to Spring Cloud's endpoint, which refreshes the sources other than etcd and destroys the
 * refresh-scoped beans. It runs at most once, and reports a failure to the request instead of the reload. Thread-safe.
 */
final class SpringRefresh implements Runnable {
    private final RefreshEndpoint endpoint;
    private final AtomicBoolean hasStarted = new AtomicBoolean();
    private final CompletableFuture<Collection<String>> names = new CompletableFuture<>();

    SpringRefresh(RefreshEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public void run() {
        if (!hasStarted.getAndSet(true)) {
            try {
                names.complete(endpoint.refresh());
            } catch (Throwable e) {
                names.completeExceptionally(e);
            }
        }
    }

    /** Logs the failure, if any, of a refresh whose request has timed out. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback only logs.
    void logOnFailure() {
        names.whenComplete((changed, failure) -> {
            if (failure != null) {
                LogFactory.getLog(SpringRefresh.class)
                        .warn("Spring Cloud's refresh failed for a request that timed out. "
                                + BindFailures.describe(failure) + " Send the request again");
            }
        });
    }

    /** Runs the refresh unless the reload already has, and returns the changed properties or rethrows its failure. */
    Collection<String> finish() {
        run();
        try {
            return names.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
