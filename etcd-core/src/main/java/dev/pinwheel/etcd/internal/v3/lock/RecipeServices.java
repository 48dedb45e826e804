package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.v3.KeyText;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.hold.HeldPlace;
import dev.pinwheel.etcd.internal.v3.hold.Queues;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Gives {@code etcd-recipes} access to a client's clock, threads, leases and queues. Thread-safe. */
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
    public Thread newThread(String name, Runnable work) {
        Thread thread = runtime().threadsOfCaller(name).newThread(work);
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
    public <T> Optional<T> acquire(
            QueueRules rules, Duration ttl, Optional<Duration> atMost, BiFunction<Lock, String, T> result) {
        return queues.await(rules, ttl, atMost, HeldPlace::asLock)
                .map(lock -> result.apply(
                        lock, lock.guardKey().utf8().substring(namespace().length())));
    }

    @Override
    public boolean isRetryable(EtcdException failure) {
        return queues.isRetryable(failure);
    }

    @Override
    public Pauses pauses(String work) {
        Retries retries = new Retries(work, queues.calls());

        return new Pauses() {
            @Override
            public CompletableFuture<Void> after(Throwable failure) {
                CompletableFuture<Void> over = new CompletableFuture<>();
                queues.leases()
                        .after(retries.pauseAfter(failure), () -> over.complete(null))
                        .cancelWhenDone(over);
                return over;
            }

            @Override
            public void succeeded() {
                retries.succeeded();
            }
        };
    }

    @Override
    public Mirror mirror(KeyRange range) {
        Calls calls = queues.calls().withoutWaiting();
        KvOperations reads = queues.operations().named(() -> "mirror of " + KeyText.of(range));
        return queues.watches().mirror(reads.watched(range, calls).asInternal(), calls);
    }

    @Override
    public OwnLease lease(Duration ttl) {
        return queues.calls()
                .await(BackgroundWork.acquiring(
                        "lease grant",
                        () -> queues.leases().grant(queues.calls(), ttl),
                        lease -> new WorkerLease(queues, lease),
                        queues.leases()::discard));
    }

    @Override
    public boolean isClosed() {
        return queues.leases().jobs().isClosed();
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
