package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.lease.LeaseUse;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** What one view of a client does for {@code etcd-recipes}. Thread-safe. */
record RecipeServices(Queues queues) implements RecipeSupport {

    @Override
    public String namespace() {
        return queues.namespace();
    }

    @Override
    public <T> T perClient(Class<T> type, Supplier<T> first) {
        return queues.services().open().ofRecipes(type, first);
    }

    @Override
    public long nanoTime() {
        return runtime().nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return queues.calls().random();
    }

    @Override
    public Thread newThread(String name, Runnable work) {
        Thread thread = runtime().threads(name).newThread(work);
        thread.setName(name);
        return thread;
    }

    @Override
    public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
        return runtime().await(future, nanos);
    }

    @Override
    public void awaitEnd(CompletableFuture<?> future) {
        runtime().awaitEnd(future);
    }

    @Override
    public Optional<Duration> deadlineWithin(Duration left) {
        Optional<Duration> usual = queues.calls().newDeadline().map(Deadline::allowed);
        return new WaitLimit(Deadline.in(runtime(), left))
                .forRequest(queues.calls())
                .filter(time -> usual.isEmpty() || time.compareTo(usual.get()) < 0);
    }

    @Override
    public boolean isRetryable(EtcdException failure) {
        return queues.calls().isOutage(failure) || Refusals.is(failure, Reason.OUT_OF_SPACE);
    }

    @Override
    public Pauses pauses(String work, boolean isLogged) {
        Retries retries = new Retries(work, queues.calls());
        if (!isLogged) {
            retries.logNothing();
        }
        return new Pauses() {
            @Override
            public CompletableFuture<Void> after(Throwable failure) {
                CompletableFuture<Void> over = new CompletableFuture<>();
                completeAfter(retries.pauseAfter(failure), over);
                return over;
            }

            @Override
            public void succeeded() {
                retries.succeeded();
            }
        };
    }

    @Override
    public CompletableFuture<Void> deletionIn(KeyRange range, long revision) {
        return PredecessorWatch.deletionIn(queues, range, revision);
    }

    private void completeAfter(Duration time, CompletableFuture<Void> future) {
        queues.leases().after(time, () -> future.complete(null)).cancelWhenDone(future);
    }

    @Override
    public OwnLease lease(Duration ttl, Optional<Duration> deadline) {
        return await(deadline, calls -> queues.leases().pool().takeNew(calls, ttl));
    }

    @Override
    public OwnLease idleOrNewLease(Duration ttl, Optional<Duration> deadline) {
        return await(deadline, calls -> queues.leases().pool().take(calls, ttl));
    }

    private OwnLease await(Optional<Duration> deadline, Function<Calls, CompletableFuture<LeaseUse>> take) {
        Calls calls = deadline.map(queues.calls()::within).orElse(queues.calls());
        return queues.calls()
                .await(BackgroundWork.acquiring(
                        "the grant of a lease",
                        () -> take.apply(calls),
                        lease -> new RecipeLease(queues, lease),
                        RecipeLease::discard,
                        lease -> lease));
    }

    @Override
    public boolean isClosed() {
        return queues.leases().isClosed();
    }

    @Override
    public CompletableFuture<?> closing() {
        return queues.leases().closing();
    }

    @Override
    public void callbackFailed(Throwable failure) {
        queues.calls().events().callbackFailed(failure);
    }

    private ClientRuntime runtime() {
        return queues.calls().runtime();
    }
}
