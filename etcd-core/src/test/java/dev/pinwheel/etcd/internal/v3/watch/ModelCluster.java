package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.v3.watch.ModelStream.Message;
import dev.pinwheel.etcd.internal.v3.watch.ModelStream.Release;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs one watch against a model of etcd. Checks that the watch delivers every change once and in order, and reports a
 * gap only if there really is one. The watch shares its stream with an idle watch. {@link ModelStream} models the
 * server side.
 */
final class ModelCluster {

    enum StepKind {
        /** A transaction writes a mix of watched and hidden keys, or only keys outside the watched range. */
        WRITE,
        /** The member that the watch uses catches up by one revision. */
        APPLY,
        /** Either the watch or its member performs its next action. */
        STEP,
        /** The stream breaks, and the watch reconnects to a member that may be lagging. */
        LOSE_STREAM,
        /** The client cancels the server-side watch because its listener is too slow. */
        FALL_BEHIND,
        /** The member's send queue overflows, so its watches must catch up from the history. */
        OVERFLOW,
        /** The client requests a progress notification, and the member handles some pending requests. */
        PROGRESS,
        /** The member sends its periodic progress notification for each watch. */
        NOTIFY,
        /** The member sends earlier changes again, as etcd 3.4.23 does after it has caught up. */
        REPEAT,
        COMPACT,
        /** A read returns an old revision, as some versions of etcd do. */
        OLD_READ,
        /** The cluster is restored from a backup. */
        RESTORE,
        /** The cluster is replaced by one with a different ID. */
        OTHER_CLUSTER,
        /** A new process resumes the watch from the last event's position. */
        RESUME
    }

    /** Situations that a run can encounter. The property test checks that each one is covered. */
    enum Seen {
        GAP,
        SNAPSHOT_AFTER_GAP,
        TRANSACTION_IN_PARTS,
        VERIFIED_LAG,
        CREATED_BEFORE_REPORT,
        REPORT_BEFORE_CREATED,
        REPORT_COUNTED,
        HIDDEN_LAST_CHANGE,
        EVENT
    }

    private static final int NONE = -2;

    /**
     * Each string lists the keys that one transaction changes. Key "c" is always deleted rather than put, and key "h"
     * is hidden from the watch's listener.
     */
    private static final List<String> WRITES = List.of("a", "ab", "abc", "c", "ach", "ha", "h", "", "");

    private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
    private final WatchOptions options;
    private final Release release;

    /** The keys changed by each revision. An empty store is at revision 1. */
    private final List<List<String>> log = new ArrayList<>(List.of(List.of(), List.of()));

    private String id = "a1";
    private int compacted;
    private boolean isNextReadOld;

    private WatchState state;
    private boolean isCreated;
    private ModelStream stream;
    private ProgressNotifications<Integer> reports = new ProgressNotifications<>();
    private int current = NONE; // The server-side watch ID.
    private int lastId;

    // The next change that the watch must deliver. If "loss" is set, the watch must report that gap instead.
    private int dueRevision;
    private int dueChange;
    private Optional<GapReason> loss = Optional.empty();
    private Optional<WatchPosition> last = Optional.empty();

    ModelCluster(WatchOptions options, Release release) {
        this.options = options;
        this.release = release;
        this.state = WatchState.of(options);
        this.dueRevision = (int) state.next();
        openStream(1);
    }

    Set<Seen> seen() {
        return seen;
    }

    void play(StepKind kind, int number) {
        switch (kind) {
            case WRITE -> write(WRITES.get(number % WRITES.size()));
            case APPLY -> stream.apply(revision());
            case STEP -> step(number);
            case LOSE_STREAM -> openStream(Math.max(1, revision() - number % 4));
            case FALL_BEHIND -> interrupt();
            case OVERFLOW -> stream.overflow();
            case PROGRESS -> requestReport(number % 4);
            case NOTIFY -> stream.notifyProgress();
            case REPEAT -> stream.repeat(number % 3);
            case COMPACT -> compacted = Math.max(compacted, revision() - number % 5);
            case OLD_READ -> isNextReadOld = true;
            case RESTORE -> restore(number);
            case OTHER_CLUSTER -> join(number);
            case RESUME -> last.ifPresent(this::resume);
        }
    }

    /** Runs the model until the watch has caught up, and checks that no change is missing. */
    void settle() {
        isNextReadOld = false;
        write("a");
        for (int i = 0; i < 5_000 && !isDone(); i++) {
            stream.apply(revision());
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

    private void write(String keys) {
        log.add(keys.chars().mapToObj(Character::toString).toList());
    }

    /** Opens a stream the way the real client does, starting with a progress request. Also creates the idle watch. */
    private void openStream(int applied) {
        current = NONE;
        interrupt();
        stream = new ModelStream(release, this::changes, applied);
        reports = new ProgressNotifications<>();
        stream.requestReport();
        reports.onCreating(ModelStream.NEIGHBOR, applied);
        stream.create(ModelStream.NEIGHBOR, applied);
        for (int i = 0; i < 3; i++) {
            stream.handle();
            stream.send(true, 1).ifPresent(this::receive);
        }
        stream.sync(1, compacted);
    }

    private void requestReport(int handled) {
        if (reports.request() || !reports.isTrusted()) {
            stream.requestReport();
        }
        for (int i = 0; i < handled; i++) {
            stream.handle();
        }
    }

    private void restore(int number) {
        int back = Math.max(1, revision() - 1 - number % 5);
        log.subList(back + 1, log.size()).clear();
        compacted = Math.min(compacted, back);
        // Don't resume from the old position. A new process could not detect the restore once the cluster has passed
        // that revision again.
        last = Optional.empty();
        beginAnew(GapReason.WENT_BACK);
    }

    private void join(int number) {
        id = Integer.toHexString(Integer.parseInt(id, 16) + 1);
        log.subList(2, log.size()).clear();
        compacted = 0;
        write(WRITES.get(number % 3));
        beginAnew(GapReason.OTHER_CLUSTER);
    }

    /**
     * Reconnects the watch before any more writes happen. In this model, a restore is undetectable once the cluster has
     * passed the watch's revision again.
     */
    private void beginAnew(GapReason reason) {
        openStream(revision());
        boolean isLoss = reason == GapReason.OTHER_CLUSTER
                ? !state.clusterId().isEmpty() // A watch with no cluster ID yet accepts any cluster.
                // A restore is a gap only if it undoes a revision that the watch has seen.
                : (dueChange > 0 ? dueRevision : dueRevision - 1) > revision();
        if (isLoss && loss.isEmpty()) {
            loss = Optional.of(reason);
        }
        isNextReadOld = false;
        for (int i = 0; i < 100 && !isCreated; i++) {
            step(i);
        }
    }

    private void interrupt() {
        leaveMember();
        state = state.interrupted();
    }

    private void leaveMember() {
        if (current != NONE) {
            reports.remove(current);
            stream.cancel(current);
        }
        current = NONE;
        isCreated = false;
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
        switch (state.task()) {
            case WatchTask.Read read -> read(read);
            case WatchTask.ReportGap gap -> reported(gap);
            case WatchTask.Receive _ when current == NONE -> create();
            case WatchTask.Receive _ -> {
                switch (number % 7) {
                    case 0, 1 -> stream.handle();
                    case 2 -> stream.sync(1 + number % 3, compacted);
                    default -> stream.send(number % 7 < 5, 1 + number % 5).ifPresent(this::receive);
                }
            }
        }
    }

    private void read(WatchTask.Read read) {
        boolean isOld = isNextReadOld && read instanceof WatchTask.Verify verify && verify.lowerReads() == 0;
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
        int start = (int) ServerWatch.start(state.next(), release.version().losesDeletions());
        current = ++lastId;
        reports.onCreating(current, start);
        stream.create(current, start);
    }

    private void receive(Message message) {
        if (message.kind() == Message.Kind.CREATED) {
            reports.onCreated(message.id(), message.revision());
        }
        if (message.id() == -1) {
            see(Seen.REPORT_BEFORE_CREATED, current != NONE && !isCreated);
            if (reports.onNotification(message.revision(), release.version()).contains(current)) {
                seen.add(Seen.REPORT_COUNTED);
                accept(state.progressed(message.revision()));
            }
        } else if (message.id() == current) {
            receiveOwn(message);
        }
    }

    private void receiveOwn(Message message) {
        switch (message.kind()) {
            case CREATED -> {
                see(Seen.CREATED_BEFORE_REPORT, stream.hasQueuedReport());
                isCreated = true;
                accept(state.created(id, message.revision()));
            }
            case COMPACTED -> {
                loss = Optional.of(GapReason.HISTORY_CLEARED);
                accept(state.compacted());
            }
            case REPORT -> accept(state.progressed(message.revision()));
            case CHANGES, FRAGMENT ->
                accept(state.received(
                        message.changes(),
                        message.kind() == Message.Kind.FRAGMENT,
                        change -> change.entry().key().equals("h")));
            case CANCELED -> throw new AssertionError("the watch has cancelled an id that it still uses");
        }
    }

    private void see(Seen what, boolean hasHappened) {
        if (hasHappened) {
            seen.add(what);
        }
    }

    private List<String> visible(int revision) {
        return log.get(revision).stream().filter(key -> !key.equals("h")).toList();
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
        step.events().forEach(this::delivered);
        accept(step.state());
    }

    private void accept(WatchState next) {
        state = next;
        if (!(state.task() instanceof WatchTask.Receive)) {
            leaveMember();
        } else if (loss.isEmpty()) {
            passQuietRevisions(state.next());
        }
    }

    private void passQuietRevisions(long until) {
        for (; dueRevision < until; dueRevision++) {
            assertThat(visible(dueRevision))
                    .as("the changes of revision %d, which the watch has passed", dueRevision)
                    .isEmpty();
        }
    }

    private void delivered(WatchEvent event) {
        switch (event) {
            case WatchEvent.Snapshot snapshot -> {
                assertThat(loss.isPresent()).isEqualTo(snapshot.afterGap());
                if (snapshot.afterGap()) {
                    seen.add(Seen.SNAPSHOT_AFTER_GAP);
                }
                due(snapshot.position());
            }
            case WatchEvent.Put put ->
                deliveredChange(put, put.key(), put.entry().modRevision());
            case WatchEvent.Delete delete -> deliveredChange(delete, delete.key(), delete.revision());
        }
    }

    private void deliveredChange(WatchEvent event, String key, long revision) {
        seen.add(Seen.EVENT);
        assertThat(loss).as("nothing is delivered across a gap").isEmpty();
        passQuietRevisions(revision);
        List<String> keys = visible(dueRevision);
        assertThat(key + "@" + revision).isEqualTo(keys.get(dueChange) + "@" + dueRevision);
        dueChange++;
        boolean isComplete = dueChange == keys.size();
        assertThat(event.position()).isEqualTo(position(isComplete ? dueRevision : dueRevision - 1));
        if (isComplete) {
            see(Seen.HIDDEN_LAST_CHANGE, log.get(dueRevision).indexOf("h") == keys.size());
            due(event.position());
        } else {
            last = Optional.of(event.position());
            seen.add(Seen.TRANSACTION_IN_PARTS);
        }
    }
}
