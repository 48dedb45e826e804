package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.SlowScenarios;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Tests quorum probes on a congested link. Incoming data makes the client wait longer for a probe, but only as long as
 * congestion can explain the delay (F13.13).
 */
class CongestedProbeTest extends SlowScenarios {
    private static final Get LOCAL = Get.key("k").serializable();

    @Test
    void probe_thatIsOvertakenOnceAndTimesOut_movesClient() {
        try (EtcdClient client = client(_ -> silence(), check -> new Reaction.Late(ofSeconds(3), check))) {
            keepBusy(client, ofSeconds(10));

            assertThat(client.endpoints().get(0)).hasHost("b");
        }
    }

    @Test
    void probe_thatIsOvertakenOnceAndPasses_keepsMember() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        try (EtcdClient client = client(
                probe -> new Reaction.Late(ofSeconds(3), probe),
                check -> isFirst.getAndSet(false) ? check : silence())) {
            keepBusy(client, ofSeconds(10));

            assertThat(suspects).isEmpty();
        }
    }

    @Test
    void probe_thatIsRejected_movesClient() {
        try (EtcdClient client = client(_ -> grpcError(14, "etcdserver: no leader"), check -> check)) {
            keepBusy(client, ofSeconds(2));

            assertThat(client.endpoints().get(0)).hasHost("b");
        }
    }

    @Test
    void probe_thatMeetsElectionOnCongestedLink_keepsMember() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Reaction rejection = grpcError(14, "etcdserver: leader changed");
        try (EtcdClient client = client(
                probe -> new Reaction.Late(ofSeconds(1), isFirst.getAndSet(false) ? rejection : probe),
                check -> new Reaction.Late(ofSeconds(1), check))) {
            keepBusy(client, ofSeconds(10));

            assertThat(suspects).isEmpty();
        }
    }

    @Test
    void probe_thatIsOverdueBeforeDataArrives_movesClient() {
        try (EtcdClient client = client(_ -> silence(), check -> check)) {
            client.kv().get(LOCAL);
            pass(ofMillis(300));
            keepBusy(client, ofSeconds(2));

            assertThat(client.endpoints().get(0)).hasHost("b");
        }
    }

    @Test
    void get_afterCompletedLookup_failsOverWithoutExtraWait() {
        try (EtcdClient client = client(_ -> silence(), check -> check)) {
            client.members().list();

            client.withDeadline(ofMillis(840)).kv().get("k");

            assertThat(client.endpoints().get(0)).hasHost("b");
        }
    }

    /** Returns a client that is due for a quorum probe. The two functions alter the responses from host "a". */
    private EtcdClient client(UnaryOperator<Reaction> quorumRead, UnaryOperator<Reaction> congestionCheck) {
        EtcdClient client = warm(builder(ABC));
        pass(ofSeconds(5));
        servers = (host, request) -> {
            Reaction healthy = member.apply(request);
            if (!host.equals("a")) {
                return healthy;
            }
            boolean needsLeader = request.headers().first("hasleader").isPresent();
            if (FakeMember.is(request, "Range")) {
                return needsLeader ? quorumRead.apply(healthy) : healthy;
            }
            return needsLeader ? healthy : congestionCheck.apply(healthy);
        };
        return client;
    }

    /**
     * Sends two requests every 200 ms. The serializable get triggers quorum probes, and the member list provides
     * incoming data that could be delaying them.
     */
    private static void keepBusy(EtcdClient client, Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 200) {
            client.members().list();
            client.kv().get(LOCAL);
            pass(ofMillis(200));
        }
    }
}
