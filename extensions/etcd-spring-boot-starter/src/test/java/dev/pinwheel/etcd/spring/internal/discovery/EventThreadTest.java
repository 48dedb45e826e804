package dev.pinwheel.etcd.spring.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.context.PayloadApplicationEvent;

/** Checks that the event thread doesn't inherit thread-locals from the thread that starts it. */
class EventThreadTest {
    private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

    @Test
    void listener_hasNoUserOfThePublisher() {
        CompletableFuture<String> seen = new CompletableFuture<>();
        EventThread events = new EventThread(_ -> seen.complete(USER.get()));
        USER.set("alice");
        try {
            events.publish(new PayloadApplicationEvent<>(this, "changed"));

            assertThat(seen.join()).isNull();
        } finally {
            USER.remove();
            events.stop();
        }
    }
}
