package dev.pinwheel.etcd.tests.failover;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that health probes detect a paused member (F13). The response timeout exceeds the test timeout, so only a
 * probe can detect the pause. The client is given just two endpoints, so that the healthy one cannot be marked suspect
 * while the other is paused.
 */
@Timeout(120)
class ProbesTest {
    private final EmbeddedEtcd cluster =
            EmbeddedEtcd.builder().members(3).followerLag(Duration.ZERO).start();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final EtcdV2Client etcd = Transports.clientWithDefaultTimes()
            .endpoints(cluster.endpoints().subList(0, 2))
            .responseTimeout(Duration.ofMinutes(10))
            .quorumProbeInterval(Duration.ofMillis(100))
            .listener(new Listener())
            .build();
    private final EmbeddedMember pinned = pinnedAfterAWrite();

    private final class Listener implements ClientListener {
        @Override
        public void endpointSuspected(EndpointEvent event) {
            events.add("suspect " + event.endpoint());
        }

        @Override
        public void endpointRecovered(EndpointEvent event) {
            events.add("recovered " + event.endpoint());
        }
    }

    /**
     * Returns the client's preferred member. Moves leadership away from it first, so that pausing it does not trigger
     * an election.
     */
    private EmbeddedMember pinnedAfterAWrite() {
        etcd.keys().set("/foo", "bar");
        events.clear();
        EmbeddedMember member = cluster.member(etcd.endpoints().get(0));
        cluster.members().stream()
                .filter(other -> other != member)
                .findFirst()
                .orElseThrow()
                .becomeLeader();
        return member;
    }

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    @Test
    @Tag("slow")
    void readOnPausedMember_movesOnBeforeResponseTimeout() { // F13
        pinned.pause();

        assertThat(etcd.keys().get("/foo").endpoint()).isNotEqualTo(pinned.uri());

        assertThat(etcd.endpoints().get(0)).isNotEqualTo(pinned.uri());
        await().until(() -> events.contains("suspect " + pinned.uri()));
    }

    @Test
    @Tag("slow")
    void thousandReadsOnPausedMember_moveOnTogether() { // F13
        pinned.pause();

        List<CompletableFuture<KeysResponse>> reads = Stream.generate(
                        () -> etcd.async().keys().get("/foo"))
                .limit(1_000)
                .toList();

        assertThat(reads).allSatisfy(read -> assertThat(read.join().endpoint()).isNotEqualTo(pinned.uri()));

        await().until(() -> events.contains("suspect " + pinned.uri()));
    }

    @Test
    @Tag("real-time")
    void resumedMember_recovers_butReceivesNoCalls() { // F13
        pinned.pause();
        URI second = etcd.keys().get("/foo").endpoint();
        pinned.resume();

        await().until(() -> {
            etcd.keys().get("/foo");
            return events.contains("recovered " + pinned.uri());
        });
        assertThat(etcd.endpoints().get(0)).isEqualTo(second);
    }

    @Test
    @Tag("slow")
    void createInOrder_onSuspect_isNotRepeated() { // F6
        pinned.pause();
        CompletableFuture<KeysResponse> waiting = etcd.async().keys().createInOrder("/queue", "job");
        await().until(() -> events.contains("suspect " + pinned.uri()));

        assertThat(etcd.keys().createInOrder("/queue", "another").endpoint()).isNotEqualTo(pinned.uri());
        assertThat(waiting).isNotDone();
        pinned.resume();

        assertThat(waiting.join().endpoint()).isEqualTo(pinned.uri());
        assertThat(etcd.keys().get("/queue", GetOptions.quorum()).node().nodes())
                .hasSize(2);
    }
}
