package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.WatchScripts.change;
import static dev.pinwheel.etcd.internal.client.WatchScripts.open;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.WatchScripts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchPublisherTest {
    private final ScriptedTransport transport = new ScriptedTransport();
    private final EtcdV2Client client = ScriptedClients.abc(transport);
    private final Flow.Publisher<WatchEvent> publisher = client.async().keys().watch("/foo", WatchOptions.after(7));

    @AfterEach
    void close() {
        client.close();
    }

    @Test // W8
    void slowSubscriber_getsOneEventAtATime() {
        transport.onAny(WatchScripts::endless);
        CompletableFuture<Boolean> hold = new CompletableFuture<>();
        Subscriber slow = new Subscriber(_ -> {
            join(hold);
            // Without this delay, the endless events would keep virtual time from advancing.
            pass(Duration.ofMillis(1));
        });

        publisher.subscribe(slow);
        slow.subscription().request(Long.MAX_VALUE);

        pass(Duration.ofSeconds(1));
        assertThat(transport.sent()).hasSize(2);
        hold.complete(true);
        await().until(() -> slow.indexes.size() >= 100);
        assertThat(slow.indexes).startsWith(8L, 9L, 10L);
        slow.subscription().cancel();
    }

    @Test // W9
    void cancelInsideOnNext_endsTheExchange() {
        transport.on("a", change(8), open(8));
        Subscriber once = new Subscriber(subscriber -> subscriber.subscription().cancel());

        publisher.subscribe(once);
        once.subscription().request(Long.MAX_VALUE);

        await().until(() -> transport.aborted() == 1);
        assertThat(once.indexes).containsExactly(8L);
        once.subscription().request(1);
        pass(Duration.ofSeconds(1));
        assertThat(transport.sent()).hasSize(2);
        assertThat(once.end).isNotDone();
    }

    @Test // W1
    void everySubscriber_hasItsOwnWatch() {
        transport.onAny(WatchScripts::endless);
        Subscriber one = new Subscriber(_ -> {});
        Subscriber another = new Subscriber(_ -> {});

        publisher.subscribe(one);
        one.subscription().request(3);
        publisher.subscribe(another);
        another.subscription().request(2);

        await().untilAsserted(() -> {
            assertThat(one.indexes).containsExactly(8L, 9L, 10L);
            assertThat(another.indexes).containsExactly(8L, 9L);
        });
        one.subscription().cancel();
        another.subscription().request(1);
        await().untilAsserted(() -> assertThat(another.indexes).containsExactly(8L, 9L, 10L));
    }

    @Test
    void throwingSubscriber_isCancelled() {
        transport.onAny(WatchScripts::endless);
        Subscriber broken = new Subscriber(_ -> {
            throw new IllegalStateException("broken");
        });

        publisher.subscribe(broken);
        broken.subscription().request(Long.MAX_VALUE);

        pass(Duration.ofSeconds(1));
        assertThat(broken.indexes).containsExactly(8L);
        assertThat(broken.end).isNotDone();
    }

    @ParameterizedTest // W1
    @ValueSource(booleans = {true, false})
    void write_afterSubscribe_waitsUntilFirstReadEnds(boolean readSucceeds) {
        delayReads(readSucceeds ? WatchScripts.read(7, 7) : WatchScripts.refused(401, 110, 0));
        client.async().keys().watch("/foo").subscribe(new Subscriber(_ -> {}));

        assertTakes(1_000, () -> client.keys().set("/foo", "bar"));
    }

    @Test // W1
    void write_afterCancellationDuringFirstRead_doesNotWait() {
        delayReads(WatchScripts.read(7, 7));
        Subscriber cancelled = new Subscriber(_ -> {});
        client.async().keys().watch("/foo").subscribe(cancelled);
        cancelled.subscription().cancel();

        assertTakes(0, () -> client.keys().set("/foo", "bar"));
    }

    @Test // W1
    void write_whileBlockingOrPositionedWatchStarts_doesNotWait() {
        delayReads(WatchScripts.read(7, 7));
        publisher.subscribe(new Subscriber(_ -> {}));
        var blocking = inBackground(() -> client.keys().watcher("/foo"));

        assertTakes(0, () -> client.keys().set("/foo", "bar"));
        join(blocking).close();
    }

    private void delayReads(Reaction response) {
        transport.onAny(request -> request.body().isPresent()
                ? ScriptedTransport.bar("set")
                : new Reaction.Late(Duration.ofSeconds(1), response));
    }

    /** Records each event's index, then runs the given action. */
    private static final class Subscriber implements Flow.Subscriber<WatchEvent> {
        private final Consumer<Subscriber> then;
        private final List<Long> indexes = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private final CompletableFuture<Throwable> end = new CompletableFuture<>();

        Subscriber(Consumer<Subscriber> then) {
            this.then = then;
        }

        Flow.Subscription subscription() {
            return join(subscription);
        }

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription.complete(given);
        }

        @Override
        public void onNext(WatchEvent event) {
            indexes.add(event.index());
            then.accept(this);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(failure);
        }

        @Override
        public void onComplete() {
            end.complete(new AssertionError("a watch never completes"));
        }
    }
}
