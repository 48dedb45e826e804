package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which failures {@code waitForReady} retries, and which ones fail the call. */
class ReadinessTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @ParameterizedTest // F21.4
    @ValueSource(strings = {"a", "c"})
    void oneEndpointIsNotEtcd_readOutlastsARestart(String invalid) {
        etcd.transport()
                .on(invalid, text(404, "text/plain", "no such route"))
                .onAny(request -> VirtualTime.elapsed().toSeconds() < 3 ? refuse() : etcd.answer(request));
        try (EtcdClient client = etcd.builder().waitForReady().build()) {
            assertThat(client.kv().get("key")).isEmpty();
        }
    }

    @ParameterizedTest // F21.4, F21.6
    @EnumSource(names = {"TLS", "OTHER"})
    void transportErrorAfterSending_endsAcquire(Kind kind) {
        etcd.transport().onAny(_ -> new Reaction.Fail(kind, false));
        try (EtcdClient client = etcd.builder().waitForReady().build()) {
            CompletableFuture<?> lock = client.async().locks().acquire("lock");

            VirtualTime.pass(ofSeconds(3));

            assertThatThrownBy(() -> lock.getNow(null)).hasCauseInstanceOf(ClusterException.class);
        }
    }
}
