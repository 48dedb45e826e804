package dev.pinwheel.etcd.internal.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ReactiveStreamsKit;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testng.annotations.AfterClass;

/** Runs the Reactive Streams TCK against the scan publisher. */
@Tag("slow")
class ScanPublisherTckTest {
    private static final int ENTRIES = 600; // Enough entries to fill several pages.

    public static final class Verification extends ReactiveStreamsKit.Rules<KeyValue> {
        private final EtcdClient client = ScriptedEtcd.inRealTime().client();
        private final EtcdClient failing = failing();

        public Verification() {
            client.kv()
                    .putAll(IntStream.range(0, ENTRIES)
                            .mapToObj(i -> Put.of("key" + i, "value"))
                            .toList());
        }

        private static EtcdClient failing() {
            ScriptedEtcd etcd = ScriptedEtcd.inRealTime();
            etcd.transport().onAny(_ -> ScriptedTransport.refuse());
            return etcd.client();
        }

        @Override
        public Flow.Publisher<KeyValue> createFlowPublisher(long elements) {
            return client.async()
                    .kv()
                    .scan(elements == 0 ? Get.key("none") : Get.prefix("key").limit(elements));
        }

        @Override
        public Flow.Publisher<KeyValue> createFailedFlowPublisher() {
            return failing.async().kv().scan(Get.prefix("key"));
        }

        @Override
        public long maxElementsFromPublisher() {
            return ENTRIES;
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
                .contains("required_spec105_mustSignalOnCompleteWhenFiniteStreamTerminates")
                .hasSizeGreaterThanOrEqualTo(20);
    }
}
