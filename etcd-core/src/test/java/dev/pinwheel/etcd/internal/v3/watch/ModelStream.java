package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/** Models the server side of a watch stream, including the message reorderings listed in the protocol reference. */
final class ModelStream {
    /** The ID of an idle watch that shares the stream and never receives events. */
    static final int NEIGHBOR = 0;

    /** etcd versions that differ in how they order watch responses. */
    enum Release {
        UNORDERED("3.4.23"),
        DEFERRING("3.5.9"),
        RECENT("3.6.17");

        private final String version;

        Release(String version) {
            this.version = version;
        }

        MemberVersion version() {
            return MemberVersion.of(version);
        }
    }

    /** A watch response. An ID of -1 marks a progress notification for the whole stream. */
    record Message(Kind kind, int id, int revision, List<WatchedChange> changes) {
        enum Kind {
            CREATED,
            CANCELED,
            COMPACTED,
            REPORT,
            CHANGES,
            FRAGMENT
        }

        Message(Kind kind, int id, int revision) {
            this(kind, id, revision, List.of());
        }
    }

    private static final class Watcher {
        private final int start;
        private int next;
        private boolean isSynced;
        private boolean isCompacted;

        private Watcher(int start) {
            this.start = start;
            this.next = start;
        }
    }

    private final Release release;
    private final IntFunction<List<WatchedChange>> history;
    private final Deque<Runnable> requests = new ArrayDeque<>();
    private final Map<Integer, Watcher> watchers = new LinkedHashMap<>();
    private final Deque<Message> control = new ArrayDeque<>();
    private final Deque<Message> data = new ArrayDeque<>();
    private final Deque<Message> sending = new ArrayDeque<>();
    private final Set<Integer> announced = new HashSet<>();
    private final Map<Integer, List<Message>> heldBack = new HashMap<>();
    private int applied;
    private boolean isReportDeferred;

    /** Creates a stream on a member whose store is at revision {@code applied}. */
    ModelStream(Release release, IntFunction<List<WatchedChange>> history, int applied) {
        this.release = release;
        this.history = history;
        this.applied = applied;
    }

    /**
     * Queues a create request. Older etcd versions read the response's revision before registering the watch, while
     * recent versions read it afterwards.
     */
    void create(int id, int start) {
        requests.add(() -> {
            int before = applied;
            requests.addFirst(() -> {
                Watcher watcher = new Watcher(start);
                watcher.isSynced = start > applied;
                watchers.put(id, watcher);
                control.add(new Message(Message.Kind.CREATED, id, release == Release.RECENT ? applied : before));
            });
        });
    }

    void cancel(int id) {
        requests.add(() -> {
            watchers.remove(id);
            control.add(new Message(Message.Kind.CANCELED, id, applied));
        });
    }

    void requestReport() {
        requests.add(() -> {
            if (release == Release.UNORDERED) {
                control.add(new Message(Message.Kind.REPORT, -1, applied));
            } else if (!isReportDeferred) {
                isReportDeferred = !report() && release == Release.DEFERRING;
            }
        });
    }

    private boolean report() {
        boolean isDue = watchers.values().stream().allMatch(this::isCurrent);
        if (isDue && !watchers.isEmpty()) {
            data.add(new Message(Message.Kind.REPORT, -1, applied));
        }
        return isDue;
    }

    private boolean isCurrent(Watcher watcher) {
        return watcher.isSynced && (release != Release.RECENT || watcher.start <= applied);
    }

    /** Sends a progress notification to each up-to-date watch, as etcd does every ten minutes. */
    void notifyProgress() {
        watchers.forEach((id, watcher) -> {
            if (isCurrent(watcher)) {
                data.add(new Message(Message.Kind.REPORT, id, applied));
            }
        });
    }

    /** Handles the next queued request. A create request takes two calls. */
    void handle() {
        Optional.ofNullable(requests.poll()).ifPresent(Runnable::run);
    }

    /** Applies one more revision, unless the member has already reached {@code newest}. */
    void apply(int newest) {
        applied = Math.min(applied + 1, newest);
        watchers.forEach((id, watcher) -> {
            if (watcher.isSynced) {
                queue(id, watcher, applied, false);
            }
        });
    }

    /** Simulates a full send queue, which forces the watches to catch up from the history. */
    void overflow() {
        watchers.values().forEach(watcher -> watcher.isSynced = watcher.isSynced && watcher.next > applied + 1);
    }

    /** Advances each unsynced watch through the history by up to the given number of revisions. */
    void sync(int revisions, int compaction) {
        int compacted = Math.min(compaction, applied);
        watchers.forEach((id, watcher) -> {
            if (watcher.isSynced || watcher.isCompacted) {
                return;
            }
            if (id != NEIGHBOR && watcher.next < compacted) {
                watcher.isCompacted = true;
                data.add(new Message(Message.Kind.COMPACTED, id, compacted));
                return;
            }
            // Older etcd versions drop deletions at the compaction revision. The model does this only at a watch's
            // start revision. Real servers can also do it later in a watch, but no client can detect that.
            boolean losesDeletions =
                    release != Release.RECENT && watcher.next == compacted && compacted == watcher.start;
            int to = id == NEIGHBOR ? applied : Math.min(applied, watcher.next + revisions - 1);
            queue(id, watcher, to, losesDeletions);
            watcher.isSynced = watcher.next > applied;
        });
    }

    private void queue(int id, Watcher watcher, int to, boolean losesDeletions) {
        List<WatchedChange> changes = new ArrayList<>();
        for (; watcher.next <= to; watcher.next++) {
            changes.addAll(history.apply(watcher.next));
        }
        changes.removeIf(change -> losesDeletions && change.isDelete() && change.revision() == watcher.start);
        if (id != NEIGHBOR && !changes.isEmpty()) {
            data.add(new Message(Message.Kind.CHANGES, id, applied, changes));
        }
    }

    /** Sends an earlier revision again, as etcd 3.4.23 does after it has caught up. */
    void repeat(int back) {
        watchers.forEach((id, watcher) -> {
            int revision = watcher.next - 1 - back;
            if (id != NEIGHBOR
                    && revision >= watcher.start
                    && !history.apply(revision).isEmpty()) {
                data.add(new Message(Message.Kind.CHANGES, id, applied, history.apply(revision)));
            }
        });
    }

    /** Returns whether the data queue contains a progress notification for the whole stream. */
    boolean hasQueuedReport() {
        return data.stream().anyMatch(message -> message.id() == -1);
    }

    /** Sends the next message from the control or data queue. A fragmented message is always finished first. */
    Optional<Message> send(boolean isControl, int mostChanges) {
        if (sending.isEmpty()) {
            Optional.ofNullable((isControl ? control : data).poll()).ifPresent(this::take);
        }
        Message next = sending.poll();
        if (next == null || next.changes().size() <= mostChanges) {
            return Optional.ofNullable(next);
        }
        List<WatchedChange> all = next.changes();
        sending.addFirst(new Message(next.kind(), next.id(), next.revision(), all.subList(mostChanges, all.size())));
        return Optional.of(new Message(Message.Kind.FRAGMENT, next.id(), next.revision(), all.subList(0, mostChanges)));
    }

    private void take(Message message) {
        int id = message.id();
        if (message.kind() == Message.Kind.CREATED) {
            announced.add(id);
            sending.add(message);
            sending.addAll(heldBack.getOrDefault(id, List.of()));
        } else if (message.kind() == Message.Kind.CANCELED) {
            announced.remove(id);
            sending.add(message);
        } else if (id == -1 || announced.contains(id)) {
            sending.add(message);
            isReportDeferred = isReportDeferred && !report();
        } else {
            heldBack.computeIfAbsent(id, _ -> new ArrayList<>()).add(message);
        }
    }
}
