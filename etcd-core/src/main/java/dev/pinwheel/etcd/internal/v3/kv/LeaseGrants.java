package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.CallOptions;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Grants the leases that a write needs, all at the same time. */
final class LeaseGrants {
    private LeaseGrants() {}

    /** Returns steps that end after all grants, or after the first failure. Its outcome is that of the write. */
    static Steps<Boolean> all(List<Steps<Duration>> grants) {
        Steps<?> all = grants.size() == 1 ? grants.get(0) : together(grants);
        return all.then(granted -> Steps.done(true), failure -> {
            throw notWritten(failure);
        });
    }

    /** A waiting thread would run the exchanges one after the other, so they run on the engine's threads. */
    private static Steps<Boolean> together(List<Steps<Duration>> grants) {
        return options -> {
            CallOptions onEngine = options.on(Runnable::run, Optional.empty());
            return BackgroundWork.of("the grant of leases", () -> start(grants, onEngine), Outcome.NOT_APPLIED)
                    .start(options);
        };
    }

    private static CompletableFuture<Boolean> start(List<Steps<Duration>> grants, CallOptions options) {
        CompletableFuture<Boolean> all = new CompletableFuture<>();
        AtomicInteger missing = new AtomicInteger(grants.size());
        List<CompletableFuture<Duration>> started = new ArrayList<>();
        for (int i = 0; i < grants.size() && !all.isDone(); i++) {
            CompletableFuture<Duration> grant = grants.get(i).start(options);
            Futures.whenDone(grant, (granted, failure) -> {
                if (failure != null || missing.decrementAndGet() == 0) {
                    Futures.complete(all, true, failure);
                }
            });
            started.add(grant);
        }
        // With a stage for each grant, each cancellation would run the next stage, deeper and deeper in the stack.
        Futures.whenDone(all, (granted, failure) -> started.forEach(grant -> grant.cancel(true)));
        return all;
    }

    /** Only the lease may exist after a failed grant: the write itself was not sent. */
    private static EtcdException notWritten(EtcdException failure) {
        return failure.outcome() == Outcome.NOT_APPLIED
                ? failure
                : RestatedFailures.of(
                        failure, "nothing was written, because a lease was not granted", Outcome.NOT_APPLIED);
    }
}
