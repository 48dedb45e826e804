package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No call starts sending a write after its deadline, even if the timer has not fired yet (F12). */
class LateWriteTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void transact_workOutlastsDeadline_sendsNothingAndBlamesNoEndpoint(boolean isOnce, boolean hasTtl) {
        try (EtcdClient client = etcd.builder().deadline(TIMEOUT).build()) {
            Kv kv = isOnce ? client.kv().exactlyOnce() : client.kv();
            kv.put("a", "old");
            Put put = hasTtl ? Put.of("a", "new").withTtl(Duration.ofMinutes(1)) : Put.of("a", "new");
            int requests = etcd.transport().sent().size();
            List<URI> endpoints = client.endpoints();

            assertExpired(
                    Outcome.NOT_APPLIED,
                    catchThrowable(() -> kv.transact(tx -> {
                        pass(TIMEOUT);
                        return tx.put(put);
                    })));

            assertThat(etcd.transport().sent()).hasSize(requests);
            assertThat(client.endpoints()).isEqualTo(endpoints);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, NOT_APPLIED", "true, UNKNOWN"})
    void retry_afterDeadline_isNotSentAndKeepsOutcome(boolean wasSent, Outcome outcome) {
        try (EtcdClient client = etcd.builder().deadline(TIMEOUT).build()) {
            client.kv().put("a", "old");
            var read = client.kv().get("a").orElseThrow();
            etcd.then(_ -> afterStall(wasSent ? ScriptedTransport.reset() : ScriptedTransport.refuse()));

            assertExpired(
                    outcome,
                    catchThrowable(() ->
                            assertThat(client.kv().putIfUnchanged(read, "new")).isFalse()));

            assertThat(etcd.store().entries()).containsEntry("a", "old");
        }
    }

    @Test
    void v2Redirect_afterDeadline_isNotFollowed() {
        ScriptedTransport transport = new ScriptedTransport()
                .onAny(_ -> afterStall(ScriptedTransport.redirect(307, "http://b:2379/v2/keys/foo")))
                .on("b", ScriptedTransport.bar("set"));
        try (EtcdV2Client client =
                ScriptedClients.warm(ScriptedClients.clientOf(transport, "a").deadline(TIMEOUT))) {
            // The outcome is unknown, because the redirecting server has received the write.
            assertExpired(Outcome.UNKNOWN, catchThrowable(() -> client.keys().set("/foo", "bar")));
            assertThat(transport.hosts()).containsExactly("a");
        }
    }

    @Test
    void joinedPut_expiresWhileTransactionWaitsForPermit_isOmitted() {
        try (EtcdClient client =
                etcd.builder().maxConcurrentCalls(1).deadline(TIMEOUT).build()) {
            etcd.then(request -> new Reaction.Late(Duration.ofMillis(700), etcd.answer(request)));
            AsyncKv kv = client.async().kv().joined();
            // Start ten puts first, because the client only batches puts when many are pending.
            var earlier =
                    IntStream.range(0, 10).mapToObj(i -> kv.put("k" + i, "")).toList();
            var late = client.withDeadline(Duration.ofMillis(600))
                    .async()
                    .kv()
                    .joined()
                    .put("late", "");
            var inTime = kv.put("inTime", "");

            long revision = join(inTime).header().revision();

            assertThat(join(earlier.get(9)).header().revision()).isEqualTo(revision);
            assertThat(etcd.store().entries()).containsKey("inTime").doesNotContainKey("late");
            assertExpired(Outcome.NOT_APPLIED, join(late.handle((_, failure) -> failure)));
        }
    }

    /** Moves the clock past the deadline without running the timer, like a long GC pause. */
    private static Reaction afterStall(Reaction reaction) {
        settle();
        VirtualTime.current().standStill(TIMEOUT);
        return reaction;
    }

    private static void assertExpired(Outcome outcome, Throwable failure) {
        assertThat(failure)
                .isInstanceOfSatisfying(
                        DeadlineExceededException.class,
                        late -> assertThat(late.outcome()).isEqualTo(outcome));
    }
}
