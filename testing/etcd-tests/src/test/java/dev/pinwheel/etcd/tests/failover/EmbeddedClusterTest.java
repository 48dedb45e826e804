package dev.pinwheel.etcd.tests.failover;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.Node;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests failover in a three-member embedded cluster whose members are killed, paused and restarted. */
@Isolated("one test lists the threads of all clients")
class EmbeddedClusterTest {
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final EmbeddedEtcd cluster =
            EmbeddedEtcd.builder().members(3).followerLag(Duration.ZERO).start();
    private final EtcdV2Client etcd =
            Transports.client().endpoints(cluster.endpoints()).build();

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    @Test
    void healthyMember_receivesAllCalls() { // F7
        URI pinned = etcd.endpoints().get(0);

        for (int i = 0; i < 10; i++) {
            assertThat(etcd.keys().set("/foo", "bar" + i).endpoint()).isEqualTo(pinned);
            assertThat(etcd.keys().get("/foo").endpoint()).isEqualTo(pinned);
        }
    }

    @Test
    void restartedMember_receivesNoCallsWhileNextOneWorks() { // F5
        etcd.keys().set("/foo", "bar");
        EmbeddedMember killed = pinned(etcd);
        killed.kill();

        URI second = etcd.keys().get("/foo").endpoint();
        killed.restart();

        assertThat(second).isNotEqualTo(killed.uri());
        assertThat(etcd.keys().set("/foo", "baz").endpoint()).isEqualTo(second);
    }

    @Test
    void killedMember_isReportedToListener() { // F17
        List<String> reported = new CopyOnWriteArrayList<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                reported.add("failed: " + event.endpoint());
            }

            @Override
            public void failedOver(EndpointEvent event) {
                reported.add("failed over: " + event.endpoint());
            }
        };
        try (EtcdV2Client client = Transports.client()
                .endpoints(cluster.endpoints())
                .listener(listener)
                .build()) {
            client.keys().set("/foo", "bar");
            URI killed = client.endpoints().get(0);
            cluster.member(killed).kill();

            URI answered = client.keys().get("/foo").endpoint();

            await().until(() ->
                    reported.contains("failed: " + killed) && reported.contains("failed over: " + answered));
        }
    }

    @Test
    void write_afterRefusedConnection_triesNextMember() { // F5
        EmbeddedMember killed = pinned(etcd);
        killed.kill();

        assertThat(etcd.keys().createInOrder("/queue", "job").endpoint()).isNotEqualTo(killed.uri());
        assertThat(etcd.keys().get("/queue").node().nodes()).hasSize(1);
    }

    @Test
    @Tag("real-time")
    void pausedMember_isLeftAfterResponseTimeout() { // F11
        try (EtcdV2Client client = client(Duration.ofMillis(500))) {
            client.keys().set("/foo", "bar");
            EmbeddedMember paused = pinned(client);
            paused.pause();

            Instant before = Instant.now();
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");

            assertThat(Duration.between(before, Instant.now()))
                    .isBetween(Duration.ofMillis(400), Duration.ofMillis(1_500));
            assertThat(client.endpoints().get(0)).isNotEqualTo(paused.uri());
            assertThat(client.endpoints().get(2)).as("F14: asked last").isEqualTo(paused.uri());
        }
    }

    @Test
    @Tag("real-time")
    void createInOrder_onPausedMember_isNotRepeated() { // F6
        try (EtcdV2Client client = client(Duration.ofMillis(500))) {
            EmbeddedMember paused = pinned(client);
            paused.pause();

            ClusterException stopped = catchThrowableOfType(
                    ClusterException.class, () -> client.keys().createInOrder("/queue", "job"));

            assertThat(stopped.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(stopped.failures()).hasSize(1).allMatch(EndpointFailure.Interrupted.class::isInstance);
            paused.resume();
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(queue())
                            .as("the resumed member reads the request and applies it")
                            .hasSize(1));
            client.keys().createInOrder("/queue", "another job");
        }
        assertThat(queue()).extracting(Node::value).containsExactly("job", "another job");
    }

    private List<Node> queue() {
        return etcd.keys().get("/queue", GetOptions.sorted()).node().nodes();
    }

    @Test
    void write_onDeadCluster_reportsEveryMember() { // F8
        cluster.members().forEach(EmbeddedMember::kill);

        ClusterException dead =
                catchThrowableOfType(ClusterException.class, () -> etcd.keys().set("/foo", "bar"));

        assertThat(dead.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(dead.failures()).hasSize(3).allMatch(EndpointFailure.NotSent.class::isInstance);
        assertThat(String.valueOf(dead.getMessage()).lines()).hasSize(4);
    }

    @Test
    @Tag("real-time")
    void deadlineBelowResponseTimeout_stillLeavesPausedMember() { // F12
        try (EtcdV2Client client = client(Duration.ofSeconds(30))) {
            EtcdV2Client withDeadline = client.withDeadline(Duration.ofMillis(300));
            EmbeddedMember paused = cluster.member(client.endpoints().get(0));
            withDeadline.keys().set("/foo", "bar");
            paused.pause();

            assertThatThrownBy(() -> withDeadline.keys().set("/foo", "late"))
                    .isInstanceOf(DeadlineExceededException.class);

            assertThat(withDeadline.keys().get("/foo").endpoint()).isNotEqualTo(paused.uri());
        }
    }

    @Test
    @Tag("real-time")
    void deadline_onPausedMember_leavesTimeForOthers() { // F15
        try (EtcdV2Client client = client(Duration.ofSeconds(30))) {
            client.keys().set("/foo", "bar");
            cluster.member(client.endpoints().get(0)).pause();

            EtcdV2Client withDeadline = client.withDeadline(Duration.ofSeconds(3));

            assertThat(withDeadline.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test
    void reads_whileMembersRestartInTurn_succeed() {
        etcd.keys().set("/foo", "bar");
        for (int round = 0; round < 6; round++) {
            EmbeddedMember killed = pinned(etcd);
            killed.kill();
            assertThat(etcd.keys().get("/foo").node().value())
                    .as("round %d", round)
                    .isEqualTo("bar");
            killed.restart();
        }
    }

    @Test
    @Tag("slow")
    void oneClient_servesManyThreads() {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            String name = "worker " + i;
            threads.add(new Thread(() -> {
                for (int job = 0; job < 25; job++) {
                    etcd.keys().createInOrder("/queue", name);
                }
            }));
        }
        threads.forEach(Thread::start);
        threads.forEach(thread -> join(thread));

        assertThat(queue().stream().collect(Collectors.groupingBy(Node::value, Collectors.counting())))
                .hasSize(16)
                .allSatisfy((_, count) -> assertThat(count).isEqualTo(25));
    }

    @Test
    void close_endsAllThreadsOfClient() {
        etcd.keys().set("/foo", "bar");
        assertThat(clientThreads()).isNotEmpty();

        etcd.close();

        await().untilAsserted(() -> assertThat(clientThreads()).isEmpty());
    }

    private Set<String> clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlierThreads.contains(thread))
                .map(Thread::getName)
                .filter(name -> name.startsWith("etcd-"))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the client's preferred member. Moves leadership away from it first, so that stopping it does not trigger
     * an election.
     */
    private EmbeddedMember pinned(EtcdV2Client client) {
        EmbeddedMember pinned = cluster.member(client.endpoints().get(0));
        if (pinned.isLeader()) {
            cluster.member(client.endpoints().get(1)).becomeLeader();
        }
        return pinned;
    }

    private EtcdV2Client client(Duration responseTimeout) {
        return Transports.clientWithDefaultTimes()
                .endpoints(cluster.endpoints())
                .responseTimeout(responseTimeout)
                .build();
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
