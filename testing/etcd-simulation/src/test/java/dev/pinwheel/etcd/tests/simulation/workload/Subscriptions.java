package dev.pinwheel.etcd.tests.simulation.workload;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Consumes a publisher one item at a time. */
public final class Subscriptions {

    private Subscriptions() {}

    /**
     * Returns a future that completes when the publisher does. Completing the future early cancels the subscription.
     */
    public static <T> CompletableFuture<Void> consume(Flow.Publisher<T> publisher, Consumer<T> consumer) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();
        var _ = end.whenComplete(
                (_, _) -> subscribed.thenAccept(Flow.Subscription::cancel).isDone());
        publisher.subscribe(new Flow.Subscriber<T>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscribed.complete(subscription);
                subscription.request(1);
            }

            @Override
            public void onNext(T item) {
                consumer.accept(item);
                subscribed.join().request(1);
            }

            @Override
            public void onError(Throwable failure) {
                end.completeExceptionally(failure);
            }

            @Override
            public void onComplete() {
                end.complete(null);
            }
        });
        return end;
    }
}
