package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.puts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Changes that are longer than the client's body limit. */
class OversizedChangeTest {
    private static final Duration SOON = Duration.ofSeconds(10);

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
}
