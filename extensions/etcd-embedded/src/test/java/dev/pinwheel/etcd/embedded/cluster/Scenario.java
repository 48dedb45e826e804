package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v2.Event;
import dev.pinwheel.etcd.embedded.state.v2.Get;
import dev.pinwheel.etcd.embedded.state.v2.Key;
import dev.pinwheel.etcd.embedded.state.v2.NodeKind;
import dev.pinwheel.etcd.embedded.state.v2.OperationResult;
import dev.pinwheel.etcd.embedded.state.v2.Set;
import dev.pinwheel.etcd.embedded.state.v2.WatchRequest;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Applies faults and writes to an in-memory cluster, and records the watch events from every member. */
final class Scenario {
    private final SettableClock clock = new SettableClock();
    private final List<Runnable> scheduledTasks = new ArrayList<>();
    private final Replication replication;
    private final int members;
    private final V3Clients v3;
    private final Map<Integer, State> states = new HashMap<>();
    private final List<EventQueue> eventQueues = new ArrayList<>();
    private final Map<Long, Event> events = new HashMap<>();
    private final List<String> conflicts = new ArrayList<>();
    private final java.util.Set<String> acknowledged = new HashSet<>();
    private int writes;

    Scenario(int members) {
        Membership membership = new Membership(IntStream.range(0, members)
                .mapToObj(id -> new Member(id, "m" + id, List.of(), List.of()))
                .toList());
        Timeouts timeouts = new Timeouts(Duration.ofHours(1), Duration.ofNanos(1), Duration.ofNanos(1));
        this.members = members;
        this.replication =
                new Replication(membership, clock, timeouts, (_, task) -> scheduledTasks.add(task), EtcdVersion.V3_6);
        this.v3 = new V3Clients(replication, members);
        for (int id = 0; id < members; id++) {
            states.put(id, State.RUNNING);
            eventQueues.add(watch(id, OptionalLong.empty()).orElseThrow());
        }
    }

    private enum State {
        RUNNING,
        PAUSED,
        KILLED
    }

    /** A fault, repair or other action that a step applies to a member. */
    enum Incident {
        KILL,
        START,
        PAUSE,
        RESUME,
        ISOLATE,
        HEAL,
        HOLD_BACK,
        CATCH_UP,
        CATCH_UP_FROM_SNAPSHOT,
        BECOME_LEADER,
        PASS_TIME,
        WRITE,
        WRITE_WITH_TTL,
        WRITE_V3,
        WRITE_V3_WITH_LEASE
    }

    record Step(int member, Incident incident) {}

    void play(Step step) {
        int id = step.member();
        MemberControl control = replication.control(id);
        State state = states.getOrDefault(id, State.RUNNING);
        switch (step.incident()) {
            case KILL -> move(id, state != State.KILLED, State.KILLED, control::kill);
            case START -> move(id, state == State.KILLED, State.RUNNING, control::start);
            case PAUSE -> move(id, state == State.RUNNING, State.PAUSED, control::pause);
            case RESUME -> move(id, state == State.PAUSED, State.RUNNING, control::resume);
            case ISOLATE -> control.isolate();
            case HEAL -> control.heal();
            case HOLD_BACK -> move(id, state == State.RUNNING, State.RUNNING, control::holdBack);
            case CATCH_UP -> move(id, state == State.RUNNING, State.RUNNING, control::catchUp);
            case CATCH_UP_FROM_SNAPSHOT -> control.catchUpFromSnapshot();
            case BECOME_LEADER -> control.becomeLeader();
            case PASS_TIME -> passTime();
            case WRITE -> move(id, state == State.RUNNING, State.RUNNING, () -> write(id, Optional.empty()));
            case WRITE_WITH_TTL ->
                move(id, state == State.RUNNING, State.RUNNING, () -> write(id, Optional.of(Duration.ofSeconds(3))));
            case WRITE_V3 -> move(id, state == State.RUNNING, State.RUNNING, () -> v3.write(id));
            case WRITE_V3_WITH_LEASE ->
                move(id, state == State.RUNNING, State.RUNNING, () -> v3.writeWithLease(id, Duration.ofSeconds(3)));
        }
        hear();
    }

    /** Repairs every member, and advances time until the cluster has a leader and all members have caught up. */
    void end() {
        for (int id = 0; id < members; id++) {
            play(new Step(id, Incident.START));
            play(new Step(id, Incident.RESUME));
            play(new Step(id, Incident.HEAL));
            play(new Step(id, Incident.CATCH_UP));
        }
        while (replication.leader().isEmpty()) {
            passTime();
        }
        replication.expireDue();
        runScheduledTasks();
        runScheduledTasks(); // A member that was already lagging needs a second round to catch up.
        hear();
    }

    V3Clients v3() {
        return v3;
    }

    /** Describes each case in which two different events had the same index. */
    List<String> conflicts() {
        return conflicts;
    }

    /** Returns the keys of all successful writes. */
    java.util.Set<String> acknowledged() {
        return acknowledged;
    }

    /** Returns the key of every event seen so far. */
    List<String> heard() {
        return events.values().stream().map(event -> event.node().key().path()).toList();
    }

    /** Returns a member's keys and event history as a string, for comparison with other members. */
    String contents(int id) {
        AppliedResult read = replication.replica(id).read(new Get(Key.ROOT, true, true, false));
        OperationResult.Done done = (OperationResult.Done) read.result();
        List<Optional<Event>> history = LongStream.rangeClosed(1, done.index())
                .mapToObj(since -> watch(id, OptionalLong.of(since)).flatMap(Scenario::takeAndClose))
                .toList();
        return read + " " + history;
    }

    private void move(int id, boolean possible, State state, Runnable control) {
        if (possible) {
            control.run();
            states.put(id, state);
        }
    }

    private void passTime() {
        clock.advance(Duration.ofSeconds(1));
        runScheduledTasks();
    }

    private void runScheduledTasks() {
        List<Runnable> due = List.copyOf(scheduledTasks);
        scheduledTasks.clear();
        due.forEach(Runnable::run);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The write may be lost, so the test doesn't wait for it.
    private void write(int id, Optional<Duration> timeToLive) {
        writes++;
        String key = "/w" + writes;
        Bytes value = Bytes.utf8("by " + id);
        Set write = new Set(new Key(key), NodeKind.FILE, Optional.of(value), timeToLive.map(clock.instant()::plus));
        replication.replica(id).propose(write).thenAccept(applied -> {
            acknowledged.add(key);
            note(((OperationResult.Done) applied.result()).event());
        });
    }

    private Optional<EventQueue> watch(int id, OptionalLong since) {
        WatchResult watched = replication.replica(id).watch(new WatchRequest(Key.ROOT, true, since.isEmpty(), since));
        return watched instanceof WatchResult.Started started ? Optional.of(started.events()) : Optional.empty();
    }

    private static Optional<Event> takeAndClose(EventQueue events) {
        Optional<Event> event = events.take();
        events.close();
        return event;
    }

    private void hear() {
        for (EventQueue events : eventQueues) {
            for (Optional<Event> event = events.take(); event.isPresent(); event = events.take()) {
                note(event.get());
            }
        }
    }

    private void note(Event event) {
        Event known = events.putIfAbsent(event.node().modifiedIndex(), event);
        if (known != null && !known.equals(event)) {
            conflicts.add(known + " and " + event);
        }
    }
}
