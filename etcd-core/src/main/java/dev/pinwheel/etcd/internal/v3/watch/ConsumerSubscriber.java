package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.runtime.VitalFailure;
import dev.pinwheel.etcd.internal.runtime.VitalTask;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Passes a watch's events to the application's consumer, one at a time. Thread-safe. */
final class ConsumerSubscriber implements Flow.Subscriber<WatchEvent> {
    private final Consumer<WatchEvent> consumer;
    private final ClientEvents events;
    private final CallFuture<Void> future = new CallFuture<>(this::cancel);
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final VitalFailure failure;

    ConsumerSubscriber(Consumer<WatchEvent> consumer, ClientEvents events, Timer timer, Executor callbacks) {
        this.failure = new VitalFailure(timer, callbacks, this::onFailure);
        this.consumer = consumer;
        this.events = events;
    }

    /** Returns a future that fails when the watch ends. Cancelling the future ends the watch. */
    CompletableFuture<Void> future() {
        return future;
    }

    private void cancel() {
        Futures.onSuccess(subscription, Flow.Subscription::cancel);
        // Fail the future explicitly: it is still incomplete if the application cancelled only a dependent stage.
        future.fail(new CancellationException());
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription.complete(started);
        started.request(1); // Does nothing after a cancellation.
    }

    @Override
    public void onNext(WatchEvent event) {
        try {
            try {
                consumer.accept(event);
            } catch (Throwable thrown) {
                VitalTask.isolate(() -> events.callbackFailed(thrown));
            }
            subscription.join().request(1);
        } catch (VirtualMachineError full) {
            onError(full);
        }
    }

    @Override
    public void onError(Throwable reason) {
        failure.report(reason);
    }

    private void onFailure(Throwable reason) {
        Futures.onSuccess(subscription, Flow.Subscription::cancel);
        future.fail(reason);
    }

    @Override
    public void onComplete() {
        future.fail(new IllegalStateException("the watch completed unexpectedly"));
    }
}
