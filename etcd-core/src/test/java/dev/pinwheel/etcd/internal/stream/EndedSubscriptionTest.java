package dev.pinwheel.etcd.internal.stream;

import static dev.pinwheel.etcd.internal.client.VirtualTime.collectGarbage;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.concurrent.Flow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndedSubscriptionTest {
    private WeakReference<Source> opened = new WeakReference<>(null);

    @ParameterizedTest
    @ValueSource(strings = {"cancelled", "completed", "failed"})
    void endedSubscription_doesNotKeepItsSource(String end) {
        EventSubscription<String> subscription =
                new EventSubscription<>(Runnable::run, runtime(), _ -> open(), new IdleSubscriber());
        subscription.start();

        switch (end) {
            case "cancelled" -> subscription.cancel();
            case "completed" -> subscription.completed();
            default -> subscription.ended(IllegalStateException::new);
        }
        collectGarbage();

        assertThat(opened.get()).isNull();
        subscription.request(1); // Neither request() nor cancel() may throw after the subscription ends.
        subscription.cancel();
    }

    private Source open() {
        Source source = new IdleSource();
        opened = new WeakReference<>(source);
        return source;
    }

    private static final class IdleSource implements Source {
        @Override
        public void start() {}

        @Override
        public void request(int events) {}

        @Override
        public void cancel() {}
    }

    private static final class IdleSubscriber implements Flow.Subscriber<String> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {}

        @Override
        public void onNext(String event) {}

        @Override
        public void onError(Throwable reason) {}

        @Override
        public void onComplete() {}
    }
}
