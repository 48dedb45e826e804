package dev.pinwheel.etcd.internal.stream;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects one subscriber to its {@link Source}. Signals are delivered serially on the callback executor. */
final class EventSubscription<E> implements Flow.Subscription, Source.Listener<E> {
    private final Demand demand = new Demand();
    private final Mailbox signals;
    private final AtomicReference<Flow.@Nullable Subscriber<? super E>> subscriber;

    /** Cleared at the end, because a subscriber may keep its subscription, and a source may hold a page of values. */
    private volatile @Nullable Source source;

    EventSubscription(
            Executor callbacks,
            ClientRuntime runtime,
            Function<Source.Listener<E>, Source> opening,
            Flow.Subscriber<? super E> subscriber) {
        this.source = opening.apply(this);
        this.signals = Mailbox.sharing(callbacks, runtime, this::onInternalError);
        this.subscriber = new AtomicReference<>(subscriber);
    }

    void start() {
        Source opened = requireNonNull(source); // Read it first, because onSubscribe may cancel.
        signals.execute(() -> signalSubscriber(to -> to.onSubscribe(this)));
        Futures.guard(opened::start, this::endWith);
    }

    @Override
    public void request(long more) {
        if (more > 0) {
            fetch(demand.more(more));
        } else {
            endWith(new IllegalArgumentException(
                    "the number of requested events must be positive (Reactive Streams rule 3.9): " + more));
        }
    }

    @Override
    public void cancel() {
        subscriber.set(null);
        cancelSource();
    }

    private void cancelSource() {
        Source open = source;
        source = null;
        if (open != null) {
            open.cancel();
        }
    }

    @Override
    public void event(E event) {
        signals.execute(() -> {
            if (signalSubscriber(to -> to.onNext(event))) {
                fetch(demand.handledOne());
            }
        });
    }

    private void fetch(int events) {
        Source open = source;
        if (events > 0 && open != null) {
            open.request(events);
        }
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        try {
            endWith(reason.get());
        } catch (VirtualMachineError full) {
            throw full; // The source tries again.
        } catch (Throwable thrown) {
            endWith(thrown);
        }
    }

    @Override
    public void completed() {
        signals.execute(() -> end(null));
    }

    private void endWith(Throwable reason) {
        signals.execute(() -> end(reason));
    }

    /** Handles an exception thrown by the subscription's own code, rather than by the subscriber. */
    private void onInternalError(Throwable cause) {
        if (subscriber.get() == null) {
            Futures.log(cause);
        } else {
            end(cause);
        }
    }

    /** Signals the failure, or completion if there is none. Needs no allocation, because the heap may be full. */
    private void end(@Nullable Throwable failure) {
        Flow.Subscriber<? super E> last = subscriber.getAndSet(null);
        try {
            cancelSource();
        } catch (Throwable thrown) {
            Futures.log(thrown);
        }
        if (last == null) {
            return;
        }
        try {
            if (failure == null) {
                last.onComplete();
            } else {
                last.onError(failure);
            }
        } catch (Throwable thrown) {
            subscriberThrew(thrown);
        }
    }

    /**
     * Sends a signal to the subscriber, if it is still subscribed. Returns whether the subscription is still active.
     */
    private boolean signalSubscriber(Consumer<Flow.Subscriber<? super E>> signal) {
        Flow.Subscriber<? super E> current = subscriber.get();
        if (current != null) {
            Futures.guard(() -> signal.accept(current), this::subscriberThrew);
        }
        return subscriber.get() != null;
    }

    /** Cancels the subscription, as Reactive Streams rule 2.13 requires, and reports the exception as uncaught. */
    private void subscriberThrew(Throwable thrown) {
        cancel();
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    }
}
