package dev.pinwheel.etcd.tck.failover;

import static dev.pinwheel.etcd.tck.failover.Invariants.check;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.journal.Entry;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.failover.Step.Operation;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Calls of the v2 API. The cluster's journal shows their effects. */
final class V2Workload implements Workload {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(200);
    private static final Duration DEADLINE = Duration.ofMillis(900);
    private static final Duration TOLERANCE = Duration.ofSeconds(4); // The machine may be busy.
    private static final int BODY_LIMIT = 1_000_000;
    private static final String SHARED_KEY = "/shared";

    private final EmbeddedEtcd cluster;
    private final Duration callTimeout;
    private final boolean hasProbes;
    private final boolean checksTiming;
    private final EtcdV2Client client;
    private boolean anyTimeout;

    /**
     * Creates the keys that the calls need. The seed determines the order of the client's endpoints, and whether it
     * sends probes. The pin, which is the endpoint that the next call starts at, is checked only without probes,
     * because a probe can move it at any time.
     */
    V2Workload(
            EmbeddedEtcd cluster,
            TransportFactory factory,
            Timeouts timeouts,
            List<Call> calls,
            long seed,
            boolean checksTiming) {
        this.checksTiming = checksTiming;
        this.cluster = cluster;
        this.callTimeout = timeouts.scaled(TOLERANCE).plus(DEADLINE);
        this.hasProbes = seed % 2 != 0;
        EtcdV2Client.Builder builder =
                EtcdV2Client.builder().endpoints(cluster.endpoints()).transport(factory);
        try (EtcdV2Client preparing = builder.build()) {
            calls.stream()
                    .filter(call -> call.operation() == Operation.DELETE)
                    .forEach(call -> preparing.keys().set(call.ownKey(), "to be deleted"));
        }
        builder.responseTimeout(RESPONSE_TIMEOUT).bodyLimit(BODY_LIMIT).random(new SplittableRandom(seed));
        if (!hasProbes) {
            builder.livenessProbeAfter(Duration.ZERO).quorumProbeInterval(Duration.ZERO);
        }
        this.client = builder.build();
    }

    @Override
    public void send(Call call) {
        KeysApi keys = client.withDeadline(DEADLINE).keys();
        switch (call.operation()) {
            case GET -> keys.get(call.ownKey());
            case SET -> keys.set(SHARED_KEY, call.value());
            case CREATE -> keys.set(call.ownKey(), call.value(), SetOptions.prevExist(PrevExist.NO));
            case COMPARE_AND_SWAP -> keys.set(SHARED_KEY, call.value(), SetOptions.prevExist(PrevExist.YES));
            case CREATE_IN_ORDER -> keys.createInOrder("/queue", call.value());
            case DELETE -> keys.delete(call.ownKey());
            default -> throw new IllegalArgumentException(call + " needs the v3 API");
        }
    }

    @Override
    public void checkEnded(List<CallResult> results) {
        if (!checksTiming) {
            return; // The pin also depends on timing, because a slow response moves it.
        }
        for (CallResult result : results) {
            anyTimeout |= result.duration().compareTo(RESPONSE_TIMEOUT) >= 0;
            check(
                    result.duration().compareTo(callTimeout) <= 0,
                    "F12: expected the call to finish by its deadline, but it took longer",
                    result);
        }
        if (!hasProbes && results.size() == 1) { // After concurrent calls, any of them may have moved the pin last.
            checkPin(results.get(0), client.endpoints());
        }
    }

    private void checkPin(CallResult result, List<URI> endpoints) {
        URI pin = endpoints.get(0);
        if (result.isAnswered()) {
            Optional<URI> answered = answeredBy(result.call());
            check(
                    answered.isEmpty() || answered.get().equals(pin),
                    "F7: expected the next call to start at the endpoint that responded, " + answered
                            + ", but the endpoint order is " + endpoints,
                    result);
        } else if (result.call().operation().isWrite()
                && result.hasOutcome(Outcome.UNKNOWN)
                && result.failure().get() instanceof ClusterException stopped
                && !anyTimeout) { // After a timeout, all other endpoints may be suspect (F14).
            URI failed = stopped.failures().getLast().endpoint();
            check(
                    !failed.equals(pin),
                    "F5: expected the next call to avoid the failed endpoint, but it is still first in " + endpoints,
                    result);
        }
    }

    private Optional<URI> answeredBy(Call call) {
        return cluster.journal().entries(requestsOf(call)).stream()
                .filter(Entry::isAnswered)
                .reduce((_, later) -> later)
                .map(entry -> entry.request().member())
                .flatMap(name -> cluster.members().stream()
                        .filter(member -> member.name().equals(name))
                        .map(EmbeddedMember::uri)
                        .findFirst());
    }

    @Override
    public void checkEffects(List<CallResult> results) {
        for (CallResult result : results) {
            if (result.call().operation().isWrite()) {
                Requests requests = requestsOf(result.call());
                Invariants.checkOutcome(
                        result, cluster.journal().applied(requests).size());
                int received = cluster.journal().entries(requests).size();
                check(
                        received <= 1,
                        "F6: expected a write to be sent at most once, but it was received " + received + " times",
                        result);
            }
        }
    }

    private static Requests requestsOf(Call call) {
        return switch (call.operation()) {
            case GET, DELETE -> Requests.method(call.operation().name()).withPath("/v2/keys" + call.ownKey());
            default -> Requests.any().withParameter("value", call.value());
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
