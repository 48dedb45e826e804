package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Passes the events of a watch to a consumer of the application, one at a time. Thread-safe. */
final class ConsumerSubscriber implements Flow.Subscriber<WatchEvent> {
    private static final Flow.Subscription NONE = new Flow.Subscription() {
        @Override
        public void request(long count) {}

        @Override
        public void cancel() {}
    };

    private final Consumer<WatchEvent> consumer;
    private final ClientEvents events;
    private final CallFuture<Void> future = new CallFuture<>(this::cancel);
    private volatile Flow.Subscription subscription = NONE;
    private volatile boolean isCancelled;

    ConsumerSubscriber(Consumer<WatchEvent> consumer, ClientEvents events) {
        this.consumer = consumer;
        this.events = events;
    }

    /** Fails when the watch ends. Cancelling it ends the watch. */
    CompletableFuture<Void> future() {
        return future;
    }

    private void cancel() {
        isCancelled = true;
        subscription.cancel();
        future.fail(new CancellationException()); // It is still open if only a derived future has ended.
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        if (isCancelled) {
            started.cancel();
        } else {
            started.request(1);
        }
    }

    @Override
    public void onNext(WatchEvent event) {
        Futures.guard(() -> consumer.accept(event), events::callbackFailed);
        subscription.request(1);
    }

    @Override
    public void onError(Throwable reason) {
        future.fail(reason);
    }

    @Override
    public void onComplete() {
        future.fail(new IllegalStateException("the watch has completed, which no watch does"));
    }
}
