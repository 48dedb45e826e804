package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the client replaces a connection that is dead or leads to an unusable member (F19). */
class DeadConnectionTest {
    private final FakeMember member = new FakeMember();

    @Test
    void read_onForgottenConnection_goesOnWithNewOne() {
        FakeNetwork network = new FakeNetwork(_ -> member);
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().get("k");
            network.forgetConnections();
            assertThat(client.kv().get(Get.key("k")).header().revision()).isEqualTo(member.revision);
        }
    }

    @Test
    void write_onForgottenConnection_isNotRepeated() {
        FakeNetwork network = new FakeNetwork(_ -> member);
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().get("k");
            network.forgetConnections();
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.kv().put("k", "lost"));
            assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
            client.kv().put("k", "next");
        }
        assertThat(member.count("Put")).isEqualTo(1);
    }

    @ParameterizedTest // F19.6
    @CsvSource({"100, false", "100, true", "600, false", "1500, false", "10000, false"})
    void abandonedWrite_onForgottenConnection_letsTheTransportCloseIt(int deadlineMillis, boolean wasJustProbed) {
        FakeNetwork network = new FakeNetwork(_ -> request -> FakeMember.is(request, "Put") && wasJustProbed
                ? new Reaction.Late(Duration.ofMillis(400), member.apply(request))
                : member.apply(request));
        ScriptedTransport transport = network.transport();
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().put("k", "first");
            VirtualTime.settle();
            network.forgetConnections();
            int answered = transport.sent().size();
            EtcdClient limited = client.withDeadline(Duration.ofMillis(deadlineMillis));

            assertThatThrownBy(() -> limited.kv().put("k", "lost")).hasMessageContaining("UNKNOWN");
            VirtualTime.pass(Duration.ofSeconds(2));

            assertThat(network.connections()).isEqualTo(2);
            assertThat(transport.sent().stream().skip(answered))
                    .as("the requests on the silent connection, which must all be cancelled")
                    .filteredOn(request -> request.route().generation() == 0)
                    .hasSize(transport.aborted());

            VirtualTime.pass(Duration.ofSeconds(10));
            int sent = transport.sent().size();
            VirtualTime.pass(Duration.ofMinutes(1));
            assertThat(transport.sent()).as("the idle client stops probing").hasSize(sent);
        }
    }

    @Test
    void longResponseTimeout_doesNotDelayTheNewConnection() {
        FakeNetwork network = new FakeNetwork(_ -> member);
        try (EtcdClient client = network.client("http://etcd:1")
                .responseTimeout(Duration.ofMinutes(1))
                .build()) {
            client.kv().get("k");
            network.forgetConnections();
            assertTakes(1_100, () -> client.kv().get("k"));
        }
    }

    @Test
    void defragment_onForgottenConnection_ends() {
        FakeNetwork network = new FakeNetwork(_ -> member);
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().get("k");
            network.forgetConnections();
            assertTakes(
                    1_100,
                    () -> assertThatThrownBy(() -> client.maintenance().defragment(URI.create("http://etcd:1")))
                            .hasMessageContaining("outcome UNKNOWN")
                            .hasMessageContaining("the connection was replaced"));
        }
        assertThat(member.count("Defragment")).isZero();
    }

    @Test
    void callsWithShortDeadlines_alsoGetNewConnection() {
        FakeNetwork network = new FakeNetwork(_ -> member);
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().get("k");
            network.forgetConnections();
            EtcdClient hasty = client.withDeadline(Duration.ofMillis(100));
            await().ignoreException(DeadlineExceededException.class)
                    .until(() -> hasty.kv().get("k").isEmpty());
        }
    }

    @Test
    void slowCall_whileProbesAreAnswered_keepsConnection() {
        FakeNetwork network = new FakeNetwork(
                _ -> request -> FakeMember.is(request, "Range") ? ScriptedTransport.silence() : member.apply(request));
        try (EtcdClient client = network.client("http://etcd:1")
                .responseTimeout(Duration.ofSeconds(5))
                .build()) {
            CompletableFuture<?> slow = client.async().kv().get("k");
            await().until(() -> member.count("MemberList") > 1);
            client.kv().put("k", "v");
            slow.cancel(true);
        }
        assertThat(network.connections()).isEqualTo(1);
    }

    @Test
    void read_whileNewConnectionsAreSilentToo_keepsWaiting() {
        FakeNetwork network = new FakeNetwork(_ -> member);
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().get("k");
            member.hangs = true;
            assertTakes(
                    10_000, () -> assertThatThrownBy(() -> client.kv().get("k")).isInstanceOf(ClusterException.class));
        }
        assertThat(network.transport().sent())
                .filteredOn(request -> !new String(request.body().orElseThrow(), ISO_8859_1).contains("health"))
                .filteredOn(request -> FakeMember.is(request, "Range"))
                .hasSize(2);
    }

    @Test // F11
    void write_whileTheOnlyMemberStandsStill_succeeds() {
        Duration end = Duration.ofSeconds(3);
        FakeNetwork network = new FakeNetwork(_ -> request -> {
            Duration left = end.minus(VirtualTime.elapsed());
            boolean isStalled = member.count("Range") > 0 && !left.isNegative();
            return isStalled ? new Reaction.Late(left, member.apply(request)) : member.apply(request);
        });
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            client.kv().get("k");

            assertTakes(3_000, () -> client.kv().put("k", "v"));
        }
        assertThat(member.count("Put")).isEqualTo(1);
    }

    @Test // F19.2
    void read_atAMemberThatLivesButServesNothing_takesANewConnection() {
        AtomicInteger chosen = new AtomicInteger();
        AtomicBoolean isBlocked = new AtomicBoolean();
        FakeNetwork network = new FakeNetwork(_ -> chosen.getAndIncrement() > 0
                ? member
                : request -> isBlocked.get() && FakeMember.is(request, "Range")
                        ? ScriptedTransport.silence()
                        : member.apply(request));
        try (EtcdClient client = network.client("http://balancer:1").build()) {
            client.kv().get("k");
            isBlocked.set(true); // Reads now hang, as they do during defragmentation.

            assertTakes(2_350, () -> client.kv().get("k"));
        }
    }

    @ParameterizedTest // F3.5
    @CsvSource({"5, true", "6, false"})
    void unsentWrite_atTheOnlyEndpoint_getsFiveMoreTries(int refusals, boolean isApplied) {
        AtomicInteger left = new AtomicInteger();
        FakeNetwork network = new FakeNetwork(
                _ -> request -> left.getAndDecrement() > 0 ? ScriptedTransport.refuse() : member.apply(request));
        try (EtcdClient client = network.client("http://balancer:1").build()) {
            client.kv().get("k");
            left.set(refusals);

            Throwable failure = catchThrowable(() -> client.kv().put("k", "v"));

            assertThat(failure == null).isEqualTo(isApplied);
            assertThat(member.count("Put")).isEqualTo(isApplied ? 1 : 0);
        }
    }

    @Test // F19.3
    void silentConnections_onASlowNetwork_costSevenSecondsEach() {
        AtomicInteger chosen = new AtomicInteger();
        FakeNetwork network = new FakeNetwork(_ -> chosen.getAndIncrement() % 6 == 0
                ? request -> new Reaction.Late(Duration.ofMillis(600), member.apply(request))
                : _ -> ScriptedTransport.silence());
        try (EtcdClient client = network.client("http://balancer:1")
                .deadline(Duration.ofMinutes(2))
                .build()) {
            for (int i = 0; i < 5; i++) {
                client.kv().get("k");
            }
            network.forgetConnections();

            VirtualTime.join(client.async().kv().get("k"), Duration.ofSeconds(6 * 7));
        }
        assertThat(network.connections()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdserver: no leader", "etcdserver: rpc not supported for learner"})
    void memberThatRefusesAll_isLeftThroughBalancer(String refusal) {
        FakeMember useless = new FakeMember();
        useless.refusal = refusal;
        AtomicInteger chosen = new AtomicInteger();
        FakeNetwork network = new FakeNetwork(_ -> chosen.getAndIncrement() == 0 ? useless : member);
        try (EtcdClient client = network.client("http://etcd:1").build()) {
            await().ignoreException(ClusterException.class)
                    .until(() -> client.kv().put("k", "v").header().revision() > 0);
        }
        assertThat(member.count("Put")).isEqualTo(1);
    }

    @Test
    void refusingMember_isLeft_whileOtherEndpointsAreDown() {
        FakeMember useless = new FakeMember();
        useless.refusal = "etcdserver: no leader";
        AtomicInteger chosen = new AtomicInteger();
        FakeNetwork network = new FakeNetwork(at -> {
            if (at.equals("down")) {
                return _ -> ScriptedTransport.refuse();
            }
            return chosen.getAndIncrement() == 0 ? useless : member;
        });
        try (EtcdClient client =
                network.client("http://down:1", "http://balancer:1").build()) {
            client.kv().put("k", "v");
        }
        assertThat(member.count("Put")).isEqualTo(1);
    }
}
