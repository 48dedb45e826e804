package dev.pinwheel.etcd.embedded.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v2.Action;
import dev.pinwheel.etcd.embedded.state.v2.Counter;
import dev.pinwheel.etcd.embedded.state.v2.Event;
import dev.pinwheel.etcd.embedded.state.v2.Key;
import dev.pinwheel.etcd.embedded.state.v2.NodeKind;
import dev.pinwheel.etcd.embedded.state.v2.Set;
import dev.pinwheel.etcd.embedded.state.v2.WatchRequest;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplicaTest {
    private static final Key KEY = new Key("/k");

    private final SettableClock clock = new SettableClock();
    private final Replication replication = new Replication(
            new Membership(List.of(new Member(1, "m1", List.of(), List.of()))),
            clock,
            new Timeouts(Duration.ofSeconds(7), Duration.ofSeconds(1), Duration.ZERO),
            (_, _) -> {},
            EtcdVersion.V3_6);
    private final Replica replica = replication.replica(1);

    @Test
    void eventQueue_hasEventsInOrder_andCallsListener() {
        EventQueue events = stream();
        List<Long> heard = new ArrayList<>();
        events.onEvents(() -> heard.add(events.take().orElseThrow().node().modifiedIndex()));

        set(Optional.empty());
        set(Optional.empty());

        assertThat(heard).containsExactly(4L, 5L);
    }

    @Test
    void eventsBeforeListener_areAnnouncedAtOnce() {
        EventQueue events = stream();
        set(Optional.empty());
        List<String> tasks = new ArrayList<>();

        events.onEvents(() -> tasks.add("call"));

        assertThat(tasks).containsExactly("call");
    }

    @Test
    void slowReader_getsNoMoreThan100Events() {
        EventQueue events = stream();
        for (int i = 0; i < 100; i++) {
            set(Optional.empty());
        }
        assertThat(watchers()).isEqualTo(1);

        set(Optional.empty());

        assertThat(watchers()).isZero();
        assertThat(Stream.generate(events::take).takeWhile(Optional::isPresent)).hasSize(100);
        set(Optional.empty());
        assertThat(events.take()).isEmpty();
    }

    @Test
    void close_endsTheWatch() {
        EventQueue events = stream();

        events.close();
        events.close();
        set(Optional.empty());

        assertThat(watchers()).isZero();
        assertThat(events.take()).isEmpty();
    }

    @Test
    void expiry_isAnnouncedWithoutARequest() {
        set(Optional.of(clock.instant().plusSeconds(10)));
        EventQueue events = stream();

        clock.advance(Duration.ofSeconds(10));
        replication.expireDue();

        assertThat(events.take()).map(Event::action).hasValue(Action.EXPIRE);
    }

    @Test
    void nodeExpiredBeforeWatch_causesNoEvent() {
        set(Optional.of(clock.instant().plusSeconds(10)));
        clock.advance(Duration.ofSeconds(10));

        EventQueue events = stream();

        assertThat(events.take()).isEmpty();
        assertThat(replica.counts()).containsEntry(Counter.EXPIRE_COUNT, 1L);
    }

    private EventQueue stream() {
        WatchRequest watch = new WatchRequest(KEY, false, true, OptionalLong.empty());
        return ((WatchResult.Started) replica.watch(watch)).events();
    }

    private void set(Optional<Instant> end) {
        Set write = new Set(KEY, NodeKind.FILE, Optional.of(Bytes.EMPTY), end);
        assertThat(replica.propose(write)).as("all is well").isDone();
    }

    private long watchers() {
        return replica.counts().getOrDefault(Counter.WATCHERS, -1L);
    }
}
