package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Drives a watch through a script of writes and faults on a model cluster. Whenever the watch's position advances,
 * checks that it has delivered exactly the matching log entries (W1).
 */
final class WatchRun {
    static final List<String> KEYS =
            List.of("/a", "/a/x", "/a/y", "/a/_h", "/a/_h/z", "/a/d", "/a/d/k", "/ab", "/ab/x", "/b", "/_r");
    private static final Duration LONG = Duration.ofSeconds(2);

    enum Kind {
        WRITE,
        APPLY,
        SNAPSHOT,
        RESTART,
        RESTORE,
        CLIENT,
        RESET,
        TIME_UP,
        CLEAN_END,
        NO_HEAD,
        READ_FAILS,
        STRANGER
    }

    /** One step of a script. The two numbers select details, such as the key or the member. */
    record ScriptStep(Kind kind, int one, int two) {}

    /** Situations that a run can encounter. The property test checks that each one is covered. */
    enum Seen {
        FROM_HISTORY,
        WOKEN_AND_TRUSTED,
        WOKEN_AND_ASKED_AGAIN,
        SILENCE,
        LATE_EVENT,
        LOW_INDEX,
        CLEARED_GAP,
        CLEARED_BUT_QUIET,
        CLUSTER_GAP,
        WENT_BACK_GAP,
        FOREIGNER
    }

    private final ModelCluster cluster;
    private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
    private final List<WatchEvent> events = new ArrayList<>();
    private PollingState watch;
    private Duration now = Duration.ZERO;
    private int endpoint;
    private int restores;
    private boolean isFrozen;
    private boolean isRefusedByHistory;
    private boolean isRestored;
    private boolean losesNextHead;
    private boolean losesNextRead;
    private boolean meetsStranger;
    private boolean wasLate;

    WatchRun(ModelCluster cluster, String key, WatchOptions options) {
        this.cluster = cluster;
        this.watch = Watches.begin(key, options);
    }

    PollingState watch() {
        return watch;
    }

    Set<Seen> seen() {
        return seen;
    }

    List<WatchEvent> events() {
        return events;
    }

    void play(List<ScriptStep> script) {
        script.forEach(this::play);
    }

    void play(ScriptStep step) {
        switch (step.kind()) {
            case WRITE -> {
                if (!isFrozen) {
                    write(cluster.store(), step);
                }
            }
            case APPLY -> cluster.apply(step.one(), 1 + step.two() % 5);
            case SNAPSHOT -> cluster.applySnapshot(step.one());
            case RESTART -> {
                if (cluster.restart(step.one(), step.two() % 20)) {
                    reset();
                }
            }
            case RESTORE -> restore(step.one(), step.two());
            case CLIENT -> client();
            case RESET -> reset();
            case TIME_UP -> timeUp();
            case CLEAN_END -> cleanEnd();
            case NO_HEAD -> losesNextHead = true;
            case READ_FAILS -> losesNextRead = true;
            case STRANGER -> meetsStranger = true;
        }
    }

    /** Stops injecting faults, then checks that the watch catches up and delivers one final change. */
    void settle() {
        losesNextHead = false;
        losesNextRead = false;
        meetsStranger = false;
        cluster.applyAll();
        finish();
        if (watch.phase() instanceof Phase.Ended) {
            return;
        }
        if (watch.scope().equals(new Scope("/", false))) {
            return; // A non-recursive watch on the root has no events, because the root never changes.
        }
        int before = events.size();
        String key = watch.scope().key().equals("/") ? "/b" : watch.scope().key();
        cluster.store().remove(Action.DELETE, "/" + key.split("/", -1)[1]);
        cluster.store().internal();
        cluster.store().set(key, "last");
        assertThat(cluster.store().isVisible(cluster.store().index(), watch.scope()))
                .isTrue();
        cluster.applyAll();
        finish();
        if (!(watch.phase() instanceof Phase.Ended)) {
            assertThat(events.size()).as("the last change has come").isGreaterThan(before);
        }
    }

    private void finish() {
        for (int steps = 0; steps < 1_000; steps++) {
            if (watch.phase() instanceof Phase.Ended) {
                return;
            }
            if (!(watch.phase() instanceof Phase.Waiting)) {
                client();
            } else if (!client()) {
                if (watch.next() == cluster.store().index() + 1) {
                    return;
                }
                timeUp();
            }
        }
        assertThat(watch.next())
                .as("all is decided in the end")
                .isEqualTo(cluster.store().index() + 1);
    }

    static void write(ModelStore store, ScriptStep step) {
        int what = step.one();
        String key = KEYS.get(step.two() % KEYS.size());
        switch (what % 11) {
            case 0, 1 -> store.set(key, "v" + what);
            case 2 -> store.create(key, "v" + what);
            case 3 -> store.swap(key, "v" + what);
            case 4 -> store.remove(Action.DELETE, key);
            case 5 -> store.remove(Action.EXPIRE, key);
            case 6 -> store.remove(Action.COMPARE_AND_DELETE, key);
            case 7 -> store.makeDir(key);
            case 8 -> store.updateDir(key);
            case 9 -> store.refresh(key);
            default -> store.internal();
        }
    }

    // If a restored cluster keeps its ID, the watch can detect the restore only from the lower index. Writes are
    // therefore suspended until it has done so. The restore is skipped if the watch has not yet learned a cluster ID.
    private void restore(int where, int how) {
        if (watch.clusterId().isEmpty() || isFrozen) {
            return;
        }
        boolean isNew = how % 2 == 0;
        long index = 1 + where % cluster.store().index();
        restores++;
        cluster.restore(index, isNew ? "c" + Integer.toHexString(restores + 1) : cluster.id());
        isRestored = true;
        wasLate = true; // Treat the previous poll as delayed, because it predates the restore.
        isFrozen = !isNew
                && !watch.clusterId().isEmpty()
                && index < watch.next() - 1
                && watch.clusterId().equals(cluster.id());
        if (watch.phase() instanceof Phase.Waiting) {
            check(watch.after(new PollEnd.Interrupted(now)));
        }
    }

    private void reset() {
        if (watch.phase() instanceof Phase.Waiting) {
            cluster.abandonPoll();
            check(watch.after(new PollEnd.Interrupted(now)));
        }
    }

    /**
     * Times out the open poll, possibly while a delayed event is still in flight. The model assumes that two
     * consecutive timeouts never both hide a delayed event.
     */
    private void timeUp() {
        boolean isLate = !cluster.isSilent();
        if (watch.phase() instanceof Phase.Waiting && !(isLate && wasLate)) {
            wasLate = isLate;
            cluster.abandonPoll();
            seen.add(isLate ? Seen.LATE_EVENT : Seen.SILENCE);
            now = now.plus(LONG);
            check(watch.after(new PollEnd.TimeUp(now)));
        }
    }

    /** Simulates the member ending the poll with an empty response. */
    private void cleanEnd() {
        if (watch.phase() instanceof Phase.Waiting && cluster.isSilent()) {
            cluster.abandonPoll();
            now = now.plus(LONG);
            check(watch.after(new PollEnd.Empty(now)));
        }
    }

    /** Performs the watch's next action. Returns false if there was nothing to do. */
    private boolean client() {
        now = now.plusMillis(100);
        return switch (watch.phase()) {
            case Phase.Opening opening -> {
                poll(opening.target());
                yield true;
            }
            case Phase.Reading _ -> {
                boolean fails = losesNextRead;
                losesNextRead = false;
                check(watch.after(
                        fails
                                ? new ReadEnd.Failed()
                                : cluster.read(endpoint, watch.scope().key())));
                yield true;
            }
            case Phase.Waiting _ -> {
                Optional<PollEnd.Event> event = cluster.take();
                event.ifPresent(this::arrive);
                yield event.isPresent();
            }
            case Phase.Ended _ -> false;
        };
    }

    private void arrive(PollEnd.Event event) {
        PollHead head = ((Phase.Waiting) watch.phase()).head();
        PollingStep step = watch.after(event);
        boolean isDecided = step.state().next() == event.node().modifiedIndex() + 1;
        boolean isFromHistory = event.node().modifiedIndex() <= head.index();
        seen.add(isFromHistory ? Seen.FROM_HISTORY : isDecided ? Seen.WOKEN_AND_TRUSTED : Seen.WOKEN_AND_ASKED_AGAIN);
        check(step);
    }

    private void poll(Phase.Target target) {
        if (target == Phase.Target.ANOTHER_ENDPOINT) {
            endpoint++;
        }
        if (losesNextHead) {
            losesNextHead = false;
            check(watch.after(new PollEnd.Interrupted(now)));
        } else if (meetsStranger && !watch.clusterId().isEmpty()) {
            meetsStranger = false;
            URI stranger = URI.create("http://stranger:2379");
            check(watch.after(new PollHead(stranger, "5", 1_000, true, false, now)));
        } else {
            Object answer = cluster.open(endpoint, watch.next(), watch.scope(), now);
            isRefusedByHistory |= answer instanceof PollEnd.Refused;
            check(answer instanceof PollHead head ? watch.after(head) : watch.after((PollEnd) answer));
        }
    }

    private void check(PollingStep step) {
        PollingState before = watch;
        watch = step.state();
        note(before);
        if (!(watch.phase() instanceof Phase.Waiting)) {
            cluster.abandonPoll();
        }
        if (watch.phase() instanceof Phase.Ended ended) {
            WatchEnd.Gap gap = (WatchEnd.Gap) ended.end();
            assertThat(watch.next()).isEqualTo(before.next());
            checkGap(before, gap.from(), gap.reason(), gap.position());
        } else if (step.event().isPresent() && step.event().get() instanceof WatchEvent.Gap gap) {
            checkGap(before, gap.from(), gap.reason(), gap.position());
            assertThat(watch.position()).isEqualTo(gap.position());
            assertThat(gap.snapshot())
                    .isEqualTo(cluster.store().get(watch.scope().key()));
            events.add(gap);
        } else if (!isPinned(before)) {
            checkDecided(before, step.event());
        }
    }

    private static boolean isPinned(PollingState before) {
        return before.phase() instanceof Phase.Reading read && read.purpose() == Phase.Purpose.START;
    }

    private void checkDecided(PollingState before, Optional<WatchEvent> handedOut) {
        assertThat(watch.next()).isGreaterThanOrEqualTo(before.next());
        List<Long> visible = LongStream.range(before.next(), watch.next())
                .filter(index -> cluster.store().isVisible(index, watch.scope()))
                .boxed()
                .toList();
        assertThat(handedOut.map(WatchEvent::index).stream().toList())
                .as("what was handed out of [%d, %d)", before.next(), watch.next())
                .isEqualTo(visible);
        handedOut.ifPresent(event -> {
            WatchEvent.Change change = (WatchEvent.Change) event;
            assertThat(new PollEnd.Event(change.action(), change.node(), change.prevNode()))
                    .isEqualTo(cluster.store().at(event.index()).event().orElseThrow());
            assertThat(change.position()).isEqualTo(watch.position());
            events.add(change);
        });
    }

    private void checkGap(PollingState before, long from, GapReason reason, WatchPosition position) {
        assertThat(from).isEqualTo(before.next());
        assertThat(position)
                .isEqualTo(new WatchPosition(
                        ApiVersion.V2, cluster.id(), cluster.store().index()));
        assertThat(reason == GapReason.HISTORY_CLEARED ? isRefusedByHistory : isRestored)
                .as("%s has a cause", reason)
                .isTrue();
        seen.add(
                switch (reason) {
                    case HISTORY_CLEARED -> Seen.CLEARED_GAP;
                    case OTHER_CLUSTER -> Seen.CLUSTER_GAP;
                    case WENT_BACK -> Seen.WENT_BACK_GAP;
                });
        isRefusedByHistory = false;
        isRestored = false;
        isFrozen = false;
    }

    private void note(PollingState before) {
        if (watch.phase() instanceof Phase.Reading read && before.phase() instanceof Phase.Opening) {
            if (read.purpose() == Phase.Purpose.LOW_INDEX) {
                seen.add(Seen.LOW_INDEX);
            } else if (read.purpose() == Phase.Purpose.OTHER_CLUSTER) {
                seen.add(Seen.FOREIGNER);
            }
        } else if (before.phase() instanceof Phase.Reading read
                && read.purpose() == Phase.Purpose.HISTORY_CLEARED
                && watch.phase() instanceof Phase.Opening
                && watch.next() > before.next()
                && events.stream().noneMatch(e -> e.index() == watch.next() - 1)) {
            seen.add(Seen.CLEARED_BUT_QUIET);
        }
    }
}
