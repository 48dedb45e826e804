package dev.pinwheel.etcd.embedded.api.v3;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.journal.Effect;
import dev.pinwheel.etcd.embedded.journal.Entry;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class V3FaultsTest {
    private static final Requests PUTS = Requests.path("/" + V3Client.PUT).withParameter("key", "k");
    private static final Duration SHORT = Duration.ofMillis(300);

    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final V3Client client = new V3Client(etcd.endpoints().get(0));

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void status_endsCallWithoutApplying() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.status(14, "etcdserver: no leader"));
        assertThat(client.put("k", "1").status()).contains(new GrpcStatus(14, "etcdserver: no leader"));
        assertThat(client.get("k")).isEmpty();
        assertThat(client.put("k", "2").code()).isZero();
    }

    @Test
    void resetAfterApplying_losesOnlyTheResponse() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.resetAfterApplying());
        assertThat(lostPut().messages()).isEmpty();
        assertThat(client.get("k")).isEqualTo("1");
        Entry entry = etcd.journal().applied(PUTS).get(0);
        assertThat(entry.appliedIndex()).hasValue(2);
        assertThat(entry.fault()).contains(Fault.resetAfterApplying());
        assertThat(entry.isAnswered()).isFalse();
    }

    @Test
    void resetBeforeResponse_appliesNothing() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.resetBeforeResponse());
        assertThat(lostPut().messages()).isEmpty();
        assertThat(client.get("k")).isEmpty();
        assertThat(etcd.journal().entries(PUTS).get(0).effect()).isEqualTo(Effect.NONE);
    }

    @Test
    void stall_lastsUntilFaultIsCancelled() throws IOException {
        Injection stall = etcd.faults().next(1).matching(PUTS).inject(Fault.stallAfterApplying());
        try (TestCall call = TestCall.open(client.server(), V3Client.PUT, Map.of())) {
            call.send(ProtoWriter.encode(put -> put.item(1, "k").item(2, "1")));
            await().until(() -> !etcd.journal().applied(PUTS).isEmpty());
            assertThat(call.next(SHORT)).isEmpty();
            assertThat(client.get("k")).isEqualTo("1");
            assertThat(etcd.journal().applied(PUTS).get(0).isAnswered()).isFalse();
            stall.cancel();
            assertThat(call.next(V3Client.LONG).orElseThrow().status()).isPresent();
        }
    }

    static List<Fault> stalls() {
        return List.of(Fault.stallInHead(), Fault.stallBeforeHead(), Fault.stallAfterApplying());
    }

    @ParameterizedTest
    @MethodSource("stalls")
    void stallInOpenStream_sendsNothingMore_andJournalHasNoResponses(Fault fault) throws IOException {
        String method = "etcdserverpb.Lease/LeaseKeepAlive";
        byte[] renewal = ProtoWriter.encode(request -> request.number(1, 7));
        try (TestCall call = TestCall.open(client.server(), method, Map.of())) {
            call.send(renewal);
            assertThat(call.next(V3Client.LONG).orElseThrow().message()).isPresent();
            etcd.faults().next(1).inject(fault);
            call.send(renewal);
            call.send(renewal);
            await().untilAsserted(() -> assertThat(etcd.journal().entries())
                    .extracting(Entry::effect)
                    .containsExactly(Effect.NONE, Effect.NONE, Effect.NONE));

            assertThat(call.next(SHORT)).isEmpty();
            assertThat(etcd.journal().entries()).extracting(Entry::isAnswered).containsExactly(true, false, false);
        }
    }

    @Test
    void compactedWatch_isCreatedThenCancelled() throws IOException {
        etcd.faults().next(1).matching(Requests.path("/" + V3Client.WATCH)).inject(Fault.compactedWatch(7));
        try (TestCall watch = client.watch("k", Map.of())) {
            ProtoMessage cancelled = new ProtoMessage(
                    watch.next(V3Client.LONG).orElseThrow().message().orElseThrow());
            assertThat(cancelled.number(5)).isEqualTo(7);
        }
    }

    @Test
    void delay_holdsBackResponse() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.delay(Duration.ofMillis(200)));
        long start = System.nanoTime();
        assertThat(client.put("k", "1").code()).isZero();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }

    @Test
    void goAway_letsOpenCallFinish() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.goAway());
        assertThat(client.put("k", "1").code()).isZero();
    }

    @Test
    void truncatedResponse_isNotDelivered_butThePutIsApplied() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.truncateBody(Fault.BodyFraming.CHUNKED));
        assertThat(lostPut().messages()).isEmpty();
        assertThat(client.get("k")).isEqualTo("1");
    }

    @Test
    void httpErrorFromProxy_deliversNoMessage_andAppliesNothing() throws IOException {
        etcd.faults().next(1).matching(PUTS).inject(Fault.answer(503, "busy"));
        try (TestCall call = TestCall.open(client.server(), V3Client.PUT, Map.of())) {
            call.send(ProtoWriter.encode(put -> put.item(1, "k")));
            Optional<TestCall.Received> received = call.next(SHORT);
            assertThat(received.flatMap(TestCall.Received::message)).isEmpty();
        }
        assertThat(client.get("k")).isEmpty();
    }

    /**
     * Sends a put whose response will be lost. Ignores I/O errors, because the connection may be reset while the
     * request is still being sent.
     */
    private V3Client.Answer lostPut() {
        try {
            return client.put("k", "1");
        } catch (IOException reset) {
            return new V3Client.Answer(List.of(), Optional.empty());
        }
    }
}
