package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ReactiveStreamsKit;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testng.annotations.AfterClass;

/** Runs the Reactive Streams TCK against the v3 watch publisher. */
@Tag("slow")
class RangeWatchPublisherTckTest {

    public static final class Verification extends ReactiveStreamsKit.Rules<WatchEvent> {
        private final ScriptedEtcd etcd = ScriptedEtcd.inRealTime();
        private final EtcdClient client = etcd.client();
        private final EtcdClient failing = failing();
        private final ExecutorService member = Executors.newCachedThreadPool();

        public Verification() {
            member.execute(this::accept);
        }

        private static EtcdClient failing() {
            ScriptedEtcd etcd = ScriptedEtcd.inRealTime();
            etcd.transport().onAny(_ -> ScriptedTransport.refuse());
            return etcd.client();
        }

        /**
         * Accepts streams in a loop, because the client closes an idle stream and opens a new one for the next watch.
         */
        private void accept() {
            while (true) {
                try {
                    ScriptedStream stream = etcd.transport().stream();
                    member.execute(() -> serve(stream));
                } catch (AssertionError noStreamYet) {
                    // The client is still using its previous stream, so keep waiting.
                } catch (InterruptedException | RejectedExecutionException over) {
                    return;
                }
            }
        }

        /** Sends 5,000 events to every watch that is created on the stream. */
        private static void serve(ScriptedStream stream) {
            try {
                while (true) {
                    byte[] message = stream.receivedAtAnyTime();
                    Request request = FakeWatches.request(message);
                    if (FakeWatches.isPing(message)) { // The client pings after a few seconds of silence.
                        stream.send(FakeWatches.refused("mvcc: watcher range is empty"));
                    } else if (request.kind() == Request.Kind.CREATE) {
                        long id = FakeWatches.idOf(message);
                        stream.send(FakeWatches.created(id, request.number()));
                        stream.send(FakeWatches.puts(
                                id,
                                "a",
                                1,
                                LongStream.range(request.number(), request.number() + 5_000)
                                        .boxed()
                                        .toList()));
                    }
                }
            } catch (InterruptedException over) {
                // The TCK run is over.
            }
        }

        @Override
        public Flow.Publisher<WatchEvent> createFlowPublisher(long elements) {
            return client.async().kv().watch(KeyRange.all(), WatchOptions.fromNow());
        }

        @Override
        public Flow.Publisher<WatchEvent> createFailedFlowPublisher() {
            return failing.async().kv().watch(KeyRange.all(), WatchOptions.fromNow());
        }

        @Override
        public long maxElementsFromPublisher() {
            return publisherUnableToSignalOnComplete();
        }

        @AfterClass
        public void close() {
            client.close();
            failing.close();
            member.shutdownNow();
        }
    }

    @Test
    void publisher_keepsTheRulesOfReactiveStreams() {
        assertThat(ReactiveStreamsKit.run(Verification.class))
                .as("the rest is for publishers that complete")
                .hasSizeGreaterThanOrEqualTo(20);
    }
}
