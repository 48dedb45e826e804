package dev.pinwheel.etcd.internal.stream;

import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that if an event source throws, the source is cancelled and the subscriber receives the exception. */
class BrokenSourceTest {
    private final Error broken = new Error("scripted");
    private final List<Object> seen = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"start", "later request", "reason"})
    void stepThrows_subscriberGetsTheCause(String step) {
        new EventPublisher<String>(Runnable::run, runtime(), listener -> source(step, listener))
                .subscribe(new Flow.Subscriber<>() {
                    @Override
                    public void onSubscribe(Flow.Subscription subscription) {
                        subscription.request(Long.MAX_VALUE);
                    }

                    @Override
                    public void onNext(String event) {}

                    @Override
                    public void onError(Throwable failure) {
                        seen.add(failure);
                    }

                    @Override
                    public void onComplete() {}
                });

        assertThat(seen).containsExactly("cancelled", broken);
    }

    private Source source(String step, Source.Listener<String> listener) {
        return new Source() {
            private int wanted;

            @Override
            public void start() {
                switch (step) {
                    case "start" -> throw broken;
                    case "reason" ->
                        listener.ended(() -> {
                            throw broken;
                        });
                    default -> {
                        for (int i = 0; i < wanted; i++) {
                            listener.event("event");
                        }
                    }
                }
            }

            @Override
            public void request(int events) {
                if (wanted > 0) {
                    throw broken;
                }
                wanted = events;
            }

            @Override
            public void cancel() {
                seen.add("cancelled");
            }
        };
    }
}
