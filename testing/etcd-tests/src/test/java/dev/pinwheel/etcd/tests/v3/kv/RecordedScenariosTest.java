package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.tests.v3.kv.RecordedMessages.NotOfferedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays requests recorded against real etcd through the client, and compares the results with the recording. Requests
 * that the client API cannot express are skipped. If the client rejects a request, etcd must also have rejected it in
 * the recording.
 */
@Tag("real-etcd")
@Tag("slow")
class RecordedScenariosTest {
    private static final int MIN_PLAYED = 360;
    private static final List<String> NAMES = List.of(
            "kv-binary-keys",
            "kv-delete",
            "kv-paging",
            "kv-put-get",
            "kv-range-options",
            "kv-range-sorting",
            "kv-revisions",
            "limits-operations",
            "limits-request-size",
            "txn-branches-and-nesting",
            "txn-compare-matrix",
            "txn-duplicate-keys",
            "txn-order-and-visibility",
            "txn-range-compare",
            "txn-recipes");

    static Stream<String> transports() {
        return KvOnRealEtcdTest.transports();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void replay_givesTheRecordedResults(String transport) {
        List<String> differences = new ArrayList<>();
        int played = 0;
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION);
                EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints(etcd.endpoints().get(0).toString())
                        .build()) {
            for (String name : NAMES) {
                played += play(client.kv(), name, differences);
            }
        }
        assertThat(differences).isEmpty();
        assertThat(played).isGreaterThan(MIN_PLAYED);
    }

    /**
     * Replays the scenario and returns the number of steps replayed. Stops at the first write that the client API
     * cannot express.
     */
    private static int play(Kv kv, String scenario, List<String> differences) {
        long base = kv.delete(Delete.range(KeyRange.all())).header().revision();
        RecordedMessages messages = new RecordedMessages(base);
        long revision = base;
        int played = 0;
        for (Map<String, Object> step :
                RecordedScenario.read(scenario, V3Clients.VERSION).steps()) {
            long next = step.get("response") instanceof Map<?, ?> response
                    ? messages.revision(RecordedMessages.map(response))
                    : revision;
            try {
                play(kv, messages, step).ifPresent(difference -> differences.add(scenario + ": " + difference));
                played++;
            } catch (NotOfferedException notOffered) {
                if (next > revision) {
                    return played;
                }
            }
            revision = next;
        }
        return played;
    }

    /** Replays one step, and describes any difference from the recorded result. */
    private static Optional<String> play(Kv kv, RecordedMessages messages, Map<String, Object> step) {
        String call = step.get("call").toString();
        Map<String, Object> request = RecordedMessages.map(step.getOrDefault("request", Map.of()));
        String actual;
        try {
            actual = RecordedMessages.actual(send(kv, messages.request(call, request)))
                    .toString();
        } catch (RefusedException | IllegalArgumentException refused) {
            return step.containsKey("status") ? Optional.empty() : Optional.of(request + ": " + refused);
        }
        String expected = step.containsKey("response")
                ? messages.expected(request, RecordedMessages.map(step.get("response")))
                        .toString()
                : step.get("status").toString();
        return actual.equals(expected)
                ? Optional.empty()
                : Optional.of("%s%n  recorded: %s%n  now:      %s".formatted(request, expected, actual));
    }

    static OperationResult send(Kv kv, Operation operation) {
        return switch (operation) {
            case Get get -> kv.get(get);
            case Put put -> kv.put(put);
            case Delete delete -> kv.delete(delete);
            case Txn txn -> kv.commit(txn);
        };
    }
}
