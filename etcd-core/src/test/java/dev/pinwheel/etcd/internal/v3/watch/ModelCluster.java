package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A model of etcd with one watch. Its members send what real ones do, also late, twice, in part, or not at all. Checks
 * that the watch delivers every change once and in order, or reports a gap that has a reason.
 */
final class ModelCluster {

    /** What can happen. */
    enum Act {
        /** A transaction writes one to three keys. */
        WRITE,
        /** The member that the watch uses catches up by one revision. */
        APPLY,
        /** The watch does its next task, or gets the next part of a response. */
        STEP,
        /** The stream ends, and the watch goes to a member that may be far behind. */
        LOSE_STREAM,
        /** The watch leaves the member, because its listener is slow. */
        FALL_BEHIND,
        /** The member reports how far the watch has come. */
        PROGRESS,
        /** The member sends earlier changes again, as etcd 3.4.23 does after it has caught up. */
        REPEAT,
        COMPACT,
        /** A read returns an old revision, as some versions of etcd do. */
        OLD_READ,
        /** The cluster goes back to a backup. */
        RESTORE,
        /** Another cluster responds from now on. */
        OTHER_CLUSTER,
        /** Another process continues from the position of the last event. */
        RESUME
    }

    /** What a run has covered. */
    enum Seen {
        GAP,
        SNAPSHOT_AFTER_GAP,
        TRANSACTION_IN_PARTS,
        VERIFIED_LAG,
        EVENT
    }

    private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
    private final WatchOptions options;

    /** The keys that each revision has changed. Revision 1 is that of an empty store. */
    private final List<List<String>> log = new ArrayList<>(List.of(List.of(), List.of()));

    private String id = "a1";
    private long compacted;
    private int applied = 1;
    private boolean isNextReadOld;

    private WatchState state;
    private boolean isCreated;
    private int sent; // The last revision that the member has sent, or has begun to send.
    private final Deque<WatchedChange> rest = new ArrayDeque<>(); // Of a response of which a part was sent.

    // What the watch has to deliver next, and why it may report a gap instead.
    private int dueRevision;
    private int dueChange;
    private Optional<GapReason> loss = Optional.empty();
    private Optional<WatchPosition> last = Optional.empty();

    ModelCluster(WatchOptions options) {
        this.options = options;
        this.state = WatchState.of(options);
        this.dueRevision = (int) state.next();
    }

    Set<Seen> seen() {
        return seen;
    }

    void play(Act act, int number) {
        switch (act) {
            case WRITE -> write(1 + number % 3);
            case APPLY -> applied = Math.min(applied + 1, revision());
            case STEP -> step(number);
            case LOSE_STREAM -> {
                interrupt();
                applied = Math.max(1, revision() - number % 4);
            }
            case FALL_BEHIND -> interrupt();
            case PROGRESS -> {
                if (isCreated && rest.isEmpty() && sent == applied) {
                    state = state.progressed(applied);
                }
            }
            case REPEAT -> repeat(number);
            case COMPACT -> compact(number);
            case OLD_READ -> isNextReadOld = true;
            case RESTORE -> restore(number);
            case OTHER_CLUSTER -> join(number);
            case RESUME -> last.ifPresent(this::resume);
        }
    }

    /** Lets everything arrive, and checks that nothing is missing. */
    void settle() {
        write(1);
        isNextReadOld = false;
        applied = revision();
        for (int i = 0; i < 10 * revision() && !isDone(); i++) {
            step(i);
        }
        assertThat(isDone())
                .as("delivered up to " + dueRevision + " of " + revision())
                .isTrue();
    }

    private boolean isDone() {
        return dueRevision > revision() && state.task() instanceof WatchTask.Receive && isCreated;
    }

    private int revision() {
        return log.size() - 1;
    }

    private void write(int keys) {
        log.add(List.of("a", "b", "c").subList(0, keys));
    }

    private void compact(int number) {
        compacted = Math.max(compacted, revision() - number % 5);
        if (isCreated && sent + 1 < compacted && rest.isEmpty() && sent < applied) {
            isCreated = false;
            loseHistory();
            state = state.compacted();
        }
    }

    private void loseHistory() {
        loss = Optional.of(GapReason.HISTORY_CLEARED);
    }

    private void restore(int number) {
        int back = Math.max(1, revision() - 1 - number % 5);
        log.subList(back + 1, log.size()).clear();
        compacted = Math.min(compacted, back);
        last = Optional.empty(); // Another process could not notice if the cluster has passed the position again.
        beginAnew(GapReason.WENT_BACK);
    }

    private void join(int number) {
        id = Integer.toHexString(Integer.parseInt(id, 16) + 1);
        log.subList(2, log.size()).clear();
        compacted = 0;
        write(1 + number % 3);
        beginAnew(GapReason.OTHER_CLUSTER);
    }

    /**
     * The watch cannot notice a restored cluster that has passed its revision again, so it asks before others write.
     */
    private void beginAnew(GapReason reason) {
        interrupt();
        applied = revision();
        boolean isLoss = reason == GapReason.OTHER_CLUSTER
                ? !state.clusterId().isEmpty() // Otherwise the watch takes whichever cluster responds.
                : (dueChange > 0 ? dueRevision : dueRevision - 1) > revision(); // Otherwise it has seen nothing of it.
        if (isLoss && loss.isEmpty()) {
            loss = Optional.of(reason);
        }
        isNextReadOld = false;
        for (int i = 0; i < 6 && !isCreated; i++) {
            step(0);
        }
    }

    private void interrupt() {
        isCreated = false;
        rest.clear();
        state = state.interrupted();
    }

    private void resume(WatchPosition position) {
        interrupt();
        state = WatchState.of(
                options.hasSnapshotAfterGap()
                        ? WatchOptions.from(position).snapshotAfterGap()
                        : WatchOptions.from(position));
        due(position);
    }

    private void due(WatchPosition from) {
        if (!from.clusterId().equals(id)) {
            loss = Optional.of(GapReason.OTHER_CLUSTER);
        } else {
            loss = from.revision() > revision() ? Optional.of(GapReason.WENT_BACK) : Optional.empty();
        }
        dueRevision = (int) from.revision() + 1;
        dueChange = 0;
        last = Optional.of(from);
    }

    private void step(int number) {
        if (state.task() instanceof WatchTask.Read read) {
            read(read);
        } else if (state.task() instanceof WatchTask.ReportGap gap) {
            reported(gap);
        } else if (!isCreated) {
            create();
        } else {
            send(number);
        }
    }

    private void read(WatchTask.Read read) {
        boolean isOld = isNextReadOld && read instanceof WatchTask.Verify verify && verify.denials() == 0;
        int present = isOld ? 1 : revision();
        isNextReadOld = false;
        if (read instanceof WatchTask.Verify && present + 1 >= state.next()) {
            seen.add(Seen.VERIFIED_LAG);
        }
        if (read instanceof WatchTask.Begin begin && !begin.withEntries()) {
            due(position(present));
        }
        accept(state.read(new RangeRead(List.of(), position(present))));
    }

    private void reported(WatchTask.ReportGap gap) {
        assertThat(loss).contains(gap.reason());
        assertThat(gap.from()).isEqualTo(dueRevision);
        seen.add(Seen.GAP);
        state = WatchState.of(WatchOptions.from(gap.position()));
        due(gap.position());
    }

    private WatchPosition position(int revision) {
        return new WatchPosition(ApiVersion.V3, id, revision);
    }

    private void create() {
        long from = state.next();
        isCreated = true;
        sent = (int) from - 1;
        state = state.created(id, applied);
        isCreated = state.task() instanceof WatchTask.Receive;
        if (isCreated && from < compacted) {
            isCreated = false;
            loseHistory();
            state = state.compacted();
        }
    }

    /** Sends the next part of a response, or begins one with the changes of some revisions. */
    private void send(int number) {
        if (rest.isEmpty()) {
            int to = Math.min(applied, sent + 1 + number % 3);
            for (int revision = sent + 1; revision <= to; revision++) {
                rest.addAll(changes(revision));
            }
            sent = Math.max(sent, to);
        }
        if (!rest.isEmpty()) {
            List<WatchedChange> part = new ArrayList<>();
            for (int i = 0; i <= number % 5 && !rest.isEmpty(); i++) {
                part.add(rest.remove());
            }
            accept(state.received(part, !rest.isEmpty()));
        }
    }

    private void repeat(int number) {
        int revision = Math.max(2, sent - number % 3);
        if (isCreated && rest.isEmpty() && revision <= sent && revision < log.size() && revision < state.next()) {
            accept(state.received(changes(revision), false));
        }
    }

    private List<WatchedChange> changes(int revision) {
        return log.get(revision).stream()
                .map(key -> new WatchedChange(
                        key.equals("c"),
                        new KeyValue(Bytes.utf8(key), Bytes.utf8(""), revision, revision, 1, 0),
                        Optional.empty()))
                .toList();
    }

    private void accept(WatchStep step) {
        state = step.state();
        step.events().forEach(this::delivered);
    }

    private void delivered(WatchEvent event) {
        if (event instanceof WatchEvent.Snapshot snapshot) {
            assertThat(loss.isPresent()).isEqualTo(snapshot.afterGap());
            if (snapshot.afterGap()) {
                seen.add(Seen.SNAPSHOT_AFTER_GAP);
            }
            due(snapshot.position());
            return;
        }
        seen.add(Seen.EVENT);
        assertThat(loss).as("nothing is delivered across a gap").isEmpty();
        List<String> keys = log.get(dueRevision);
        assertThat(describe(event)).isEqualTo(keys.get(dueChange) + "@" + dueRevision);
        dueChange++;
        boolean isComplete = dueChange == keys.size();
        assertThat(event.position()).isEqualTo(position(isComplete ? dueRevision : dueRevision - 1));
        if (isComplete) {
            due(event.position());
        } else {
            last = Optional.of(event.position());
            seen.add(Seen.TRANSACTION_IN_PARTS);
        }
    }

    private static String describe(WatchEvent event) {
        return event instanceof WatchEvent.Put put
                ? put.key() + "@" + put.entry().modRevision()
                : ((WatchEvent.Delete) event).key() + "@" + ((WatchEvent.Delete) event).revision();
    }
}
