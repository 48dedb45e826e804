package dev.pinwheel.etcd.internal.stream;

import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The events of one subscriber. Signals come one at a time, on the executor for callbacks. */
final class EventSubscription<E> implements Flow.Subscription, Source.Listener<E> {
    private final Source source;
    private final Demand demand = new Demand();
    private final SerialExecutor signals;
    private final AtomicReference<Flow.@Nullable Subscriber<? super E>> subscriber;

    EventSubscription(
            Executor callbacks, Function<Source.Listener<E>, Source> opening, Flow.Subscriber<? super E> subscriber) {
        this.source = opening.apply(this);
        this.signals = SerialExecutor.sharing(callbacks);
        this.subscriber = new AtomicReference<>(subscriber);
    }

    void start() {
        tell(to -> to.onSubscribe(this));
        source.start();
    }

    @Override
    public void request(long more) {
        if (more > 0) {
            fetch(demand.more(more));
        } else {
            endWith(new IllegalArgumentException("request(" + more + "); ask for at least one event (§3.9)"));
        }
    }

    @Override
    public void cancel() {
        subscriber.set(null);
        source.cancel();
    }

    @Override
    public void event(E event) {
        tell(to -> {
            to.onNext(event);
            fetch(demand.handledOne());
        });
    }

    private void fetch(int events) {
        if (events > 0) {
            source.request(events);
        }
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        endWith(reason.get());
    }

    @Override
    public void completed() {
        end(Flow.Subscriber::onComplete);
    }

    private void endWith(Throwable reason) {
        end(to -> to.onError(reason));
    }

    private void end(Consumer<Flow.Subscriber<? super E>> signal) {
        signals.execute(() -> {
            Flow.Subscriber<? super E> last = subscriber.getAndSet(null);
            source.cancel();
            if (last != null) {
                guarded(() -> signal.accept(last));
            }
        });
    }

    private void tell(Consumer<Flow.Subscriber<? super E>> signal) {
        signals.execute(() -> {
            Flow.Subscriber<? super E> told = subscriber.get();
            if (told != null) {
                guarded(() -> signal.accept(told));
            }
        });
    }

    /** Cancels the subscription if the subscriber throws, as the rules of reactive streams say (§2.13). */
    private void guarded(Runnable signal) {
        try {
            signal.run();
        } catch (RuntimeException | Error broken) {
            cancel();
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, broken);
        }
    }
}
