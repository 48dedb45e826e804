package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ReactiveStreamsKit;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.WatchScripts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testng.annotations.AfterClass;

/** Runs the Reactive Streams TCK against the v2 watch publisher. */
@Tag("slow")
class WatchPublisherTckTest {

    public static final class Verification extends ReactiveStreamsKit.Rules<WatchEvent> {
        private final ScriptedTransport transport =
                ScriptedTransport.inRealTime().onAny(WatchScripts::endless);
        private final ScriptedTransport dead = ScriptedTransport.inRealTime();
        private final EtcdV2Client client = ScriptedClients.abc(transport);
        private final EtcdV2Client failing = ScriptedClients.abc(dead);

        @Override
        public Flow.Publisher<WatchEvent> createFlowPublisher(long elements) {
            return client.async().keys().watch("/foo", WatchOptions.none());
        }

        @Override
        public Flow.Publisher<WatchEvent> createFailedFlowPublisher() {
            return failing.async().keys().watch("/foo");
        }

        @Override
        public long maxElementsFromPublisher() {
            return publisherUnableToSignalOnComplete();
        }

        @AfterClass
        public void close() {
            client.close();
            failing.close();
        }
    }

    @Test
    void publisher_keepsTheRulesOfReactiveStreams() {
        assertThat(ReactiveStreamsKit.run(Verification.class))
                .as("the rest is for publishers that complete")
                .hasSizeGreaterThanOrEqualTo(20);
    }
}
