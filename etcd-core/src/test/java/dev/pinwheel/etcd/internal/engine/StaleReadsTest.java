package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that linearizable v3 reads never go back in time, and that the client still accepts a restore (F16). */
class StaleReadsTest {
    private static final Get GET = Get.key("k");

    private final FakeMember current = new FakeMember();
    private final FakeMember stale = new FakeMember();
    private final AtomicBoolean isNextStale = new AtomicBoolean();
    private final FakeNetwork network = new FakeNetwork(_ -> this::respond);

    StaleReadsTest() {
        stale.revision = 90;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void staleLinearizableRead_isRepeatedEachTime(boolean isMonotonic) {
        EtcdClient.Builder builder = network.client("http://a:1");
        try (EtcdClient client = (isMonotonic ? builder.monotonicReads() : builder).build()) {
            client.kv().put("k", "v");
            for (int i = 1; i <= 3; i++) {
                isNextStale.set(true);

                assertThat(revision(client, GET)).isEqualTo(100);
                assertThat(stale.count("Range")).isEqualTo(i);
            }
        }
    }

    @Test
    void serializableRead_mayGoBackButStillCountsAsSeen() {
        try (EtcdClient client = network.client("http://a:1").build()) {
            assertThat(revision(client, GET.serializable())).isEqualTo(100);
            isNextStale.set(true);
            assertThat(revision(client, GET.serializable())).isEqualTo(90);

            isNextStale.set(true);
            assertThat(revision(client, GET)).isEqualTo(100);
        }
    }

    @Test
    void monotonicRead_afterAFirstResponseWithoutAClusterId_doesNotGoBack() {
        try (EtcdClient client = network.client("http://a:1").monotonicReads().build()) {
            current.cluster = 0; // As in a response that etcd's gRPC proxy has cached from a batch of gets.
            assertThat(revision(client, GET.serializable())).isEqualTo(100);
            isNextStale.set(true);

            assertThat(revision(client, GET.serializable())).isEqualTo(100);
        }
    }

    @Test
    void restore_afterAFirstResponseWithoutAClusterId_isAcceptedBySerializableReads() {
        try (EtcdClient client = network.client("http://a:1").monotonicReads().build()) {
            current.cluster = 0;
            client.kv().get(GET.serializable());
            current.cluster = FakeMember.OURS;
            current.revision = 7;

            assertThat(revision(client, GET.serializable())).isEqualTo(7);
        }
    }

    @Test
    void restore_isAcceptedAndLaterReadsAreCheckedAgain() {
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().put("k", "v");
            current.revision = 95;
            assertThat(revision(client, GET)).isEqualTo(95);

            isNextStale.set(true);
            assertThat(revision(client, GET)).isEqualTo(95);
        }
    }

    @Test
    void restore_withNoTimeForARetry_isAcceptedByTheNextRead() {
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().put("k", "v");
            current.revision = 7;
            EtcdClient hasty = client.withDeadline(Duration.ofMillis(2));

            assertThatThrownBy(() -> revision(hasty, GET)).isInstanceOf(DeadlineExceededException.class);
            assertThat(revision(hasty, GET)).isEqualTo(7);
        }
    }

    @Test
    void restore_withProbesOff_isAcceptedBySerializableReads() {
        try (EtcdClient client = network.client("http://a:1")
                .monotonicReads()
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO)
                .build()) {
            client.kv().put("k", "v");
            current.revision = 7;

            assertThat(revision(client, GET.serializable())).isEqualTo(7);
        }
    }

    @Test
    void moveToAnotherCluster_needsNoRetry() {
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().put("k", "v");
            current.cluster = FakeMember.FOREIGN;
            current.revision = 7;
            client.setEndpoints("http://b:1");

            assertThat(revision(client, GET)).isEqualTo(7);
            assertThat(current.count("Range")).isEqualTo(1);
        }
    }

    private Reaction respond(HttpRequest request) {
        return (FakeMember.is(request, "Range") && isNextStale.getAndSet(false) ? stale : current).apply(request);
    }

    private static long revision(EtcdClient client, Get get) {
        return client.kv().get(get).header().revision();
    }
}
