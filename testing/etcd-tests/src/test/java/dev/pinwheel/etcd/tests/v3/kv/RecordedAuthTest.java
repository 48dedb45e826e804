package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.tests.v3.kv.RecordedMessages.NotOfferedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays recorded user, role and permission requests through the client, and compares the results with the recording.
 * Each auth token in the recording maps to a client that logs in as the same user.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class RecordedAuthTest {
    private static final int MIN_PLAYED = 130;

    /**
     * The 3.6 recording works for every version. etcd 3.4 accepts some invalid permissions, but the client rejects them
     * before sending.
     */
    private static final String RECORDING = "3.6";

    private static final List<String> NAMES =
            List.of("auth-management", "auth-permissions", "auth-ranges", "auth-users-and-roles");

    static Stream<String> transports() {
        return KvOnRealEtcdTest.transports();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void replay_givesTheRecordedResults(String transport) {
        List<String> differences = new ArrayList<>();
        int played = 0;
        for (String name : NAMES) {
            try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION);
                    Player player = new Player(transport, etcd)) {
                played += player.play(name, differences);
            }
        }
        assertThat(differences).isEmpty();
        assertThat(played).isGreaterThan(MIN_PLAYED);
    }

    /** Replays one scenario against a fresh server. */
    private static final class Player implements AutoCloseable {
        private static final String NO_TOKEN = "";

        private final String transport;
        private final RealEtcdCommand etcd;
        private final Map<String, EtcdClient> clients = new HashMap<>(); // Keyed by the token's name in the recording.
        private final RecordedMessages messages;

        Player(String transport, RealEtcdCommand etcd) {
            this.transport = transport;
            this.etcd = etcd;
            EtcdClient anonymous = builder().build();
            clients.put(NO_TOKEN, anonymous);
            messages = new RecordedMessages(
                    anonymous.kv().get(Get.range(KeyRange.all())).header().revision());
        }

        private EtcdClient.Builder builder() {
            return V3Clients.builder().transport(transport).endpoints(etcd.endpoints());
        }

        /**
         * Replays the scenario and returns the number of steps replayed. Stops at the first write that the client API
         * cannot express.
         */
        int play(String scenario, List<String> differences) {
            int played = 0;
            for (Map<String, Object> step :
                    RecordedScenario.read(scenario, RECORDING).steps()) {
                try {
                    String expected = step.containsKey("response") ? expected(step) : "refused";
                    String actual = send(step);
                    if (!actual.equals(expected)) {
                        differences.add("%s: %s%n  now: %s".formatted(scenario, step, actual));
                    }
                    played++;
                } catch (NotOfferedException notOffered) {
                    if (!step.containsKey("status")) {
                        return played;
                    }
                }
            }
            return played;
        }

        private String expected(Map<String, Object> step) {
            String call = step.get("call").toString();
            Map<String, Object> response = RecordedMessages.map(step.get("response"));
            Map<String, Object> request = RecordedMessages.map(step.getOrDefault("request", Map.of()));
            return (call.startsWith("Auth/")
                            ? RecordedAuthCalls.expected(call, response)
                            : messages.expected(request, response))
                    .toString();
        }

        private String send(Map<String, Object> step) {
            String call = step.getOrDefault("call", "none").toString();
            Map<String, Object> request = RecordedMessages.map(step.getOrDefault("request", Map.of()));
            if (call.equals("Auth/Authenticate")) {
                return logIn(request, step);
            }
            EtcdClient client = clients.get(tokenOf(step));
            try {
                return (call.startsWith("Auth/")
                                ? new RecordedAuthCalls(client.auth()).send(call, request)
                                : RecordedMessages.actual(
                                        RecordedScenariosTest.send(client.kv(), messages.request(call, request))))
                        .toString();
            } catch (RefusedException | IllegalArgumentException refused) {
                return "refused";
            }
        }

        /** Creates a client for the later steps that use this login's token. The client logs in on its first call. */
        private String logIn(Map<String, Object> request, Map<String, Object> step) {
            if (!step.containsKey("capture")) {
                throw new NotOfferedException("a login without a call");
            }
            String token = RecordedMessages.map(step.get("capture"))
                    .keySet()
                    .iterator()
                    .next();
            clients.put(
                    token,
                    builder()
                            .credentials(
                                    request.get("name").toString(),
                                    request.get("password").toString())
                            .build());
            return List.of().toString();
        }

        private static String tokenOf(Map<String, Object> step) {
            return step.get("metadata") instanceof Map<?, ?> metadata
                    ? metadata.get("token").toString().replaceAll("[${}]", "")
                    : NO_TOKEN;
        }

        @Override
        public void close() {
            clients.values().forEach(EtcdClient::close);
        }
    }
}
