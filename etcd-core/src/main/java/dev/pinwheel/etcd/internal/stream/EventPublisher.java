package dev.pinwheel.etcd.internal.stream;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.callback.Callbacks;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * Opens a source of events for each subscriber.
 *
 * @param opening creates an unstarted source for the given listener
 */
public record EventPublisher<E>(Executor callbacks, ClientRuntime runtime, Function<Source.Listener<E>, Source> opening)
        implements Flow.Publisher<E> {

    @Override
    public void subscribe(Flow.Subscriber<? super E> subscriber) {
        Executor signals = callbacks instanceof Callbacks client ? client.newSubscription() : callbacks;
        new EventSubscription<E>(signals, runtime, opening, requireNonNull(subscriber, "subscriber")).start();
    }
}
