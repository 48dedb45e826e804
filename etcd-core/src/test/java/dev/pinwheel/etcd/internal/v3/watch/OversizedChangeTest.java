package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.puts;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests watch events that exceed the client's body limit or a proxy's message size limit. */
class OversizedChangeTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final KeyRange KEY = KeyRange.key("a");
    private static final String REFUSAL = "grpc: trying to send message larger than max (1200000 vs. 1048576)";

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @Test // V2
    void changeAboveTheLimit_endsOnlyItsWatch() throws InterruptedException {
        try (EtcdClient client = etcd.builder().bodyLimit(1_000).build();
                Watcher large = client.kv().watch(KeyRange.key("large"));
                Watcher other = client.kv().watch(KeyRange.key("a"))) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 1));
            next(server);
            server.send(created(FIRST + 1, 1), puts(FIRST, "large", 1_000, List.of(2L)), put(FIRST + 1, 3));

            assertThatThrownBy(() -> large.next(SOON))
                    .isInstanceOf(InvalidResponseException.class)
                    .hasMessageContainingAll("\"large\"", "body limit of 1000 bytes");
            assertThat(large.position().revision()).isEqualTo(1);
            assertThat(next(server)).isEqualTo(new Request(Request.Kind.CANCEL, FIRST));
            assertThat(other.next(SOON)).isPresent();
            assertThat(etcd.transport().hasStream()).isFalse();
        }
    }

    @Test // V2
    void equalWatch_doesNotJoinOneThatHasDroppedAChange() throws InterruptedException {
        AtomicReference<Flow.Subscription> first = new AtomicReference<>();
        CompletableFuture<Void> busy = new CompletableFuture<>();
        try (EtcdClient client =
                etcd.builder().bodyLimit(1_000).callbackExecutor(Runnable::run).build()) {
            client.async().kv().watch(KEY, WatchOptions.after(1)).subscribe(new Busy(first, busy));
            ScriptedStream server = requested(etcd).send(created(FIRST, 1), put(FIRST, 2));
            settle();
            try (Watcher second = client.kv().watch(KEY, WatchOptions.after(2))) {
                next(server);
                var _ = busy.thenRun(
                        () -> { // This runs inside the first watch's onNext, so that watch cannot end yet.
                            byte[] large = puts(FIRST, "a", 1_000, List.of(3L));
                            server.send(large, created(FIRST + 1, 4), put(FIRST, 4));
                            server.send(puts(FIRST + 1, "a", 1_000, List.of(3L)));
                            settle();
                        });
                requireNonNull(first.get()).request(1);
                assertThatThrownBy(() -> second.next(SOON)).isInstanceOf(InvalidResponseException.class);
            }
        }
    }

    @Test // V2
    void changeAboveTheLimitOfAProxy_endsOnlyItsWatch() throws InterruptedException {
        try (EtcdClient client = etcd.client();
                Watcher large = client.kv().watch(KeyRange.key("large"));
                Watcher other = client.kv().watch(KEY)) {
            requested(etcd).end(8, REFUSAL);
            ScriptedStream ofLarge = requested(etcd);
            ScriptedStream ofOther = etcd.transport().stream();
            long id = FakeWatches.idOf(ScriptedWatches.nextMessage(ofOther));
            ofOther.send(created(id, 1), put(id, 3));
            ofLarge.end(8, REFUSAL);

            assertThatThrownBy(() -> large.next(SOON)).hasMessageContaining("(1200000 vs. 1048576)");
            assertThat(other.next(SOON)).isPresent();
            assertThat(etcd.transport().hasStream()).isFalse();
        }
    }

    /** Completes {@code inEvent} from {@code onNext}, so the watch is blocked while that future's stages run. */
    private record Busy(AtomicReference<Flow.Subscription> subscription, CompletableFuture<Void> inEvent)
            implements Flow.Subscriber<WatchEvent> {
        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription.set(given);
        }

        @Override
        public void onNext(WatchEvent event) {
            inEvent.complete(null);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
