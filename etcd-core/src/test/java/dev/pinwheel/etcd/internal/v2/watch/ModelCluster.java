package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A model of a v2 cluster. All members apply the same log, but each can lag behind and keeps only a short event
 * history. At most one long poll is open at a time.
 */
final class ModelCluster {
    private final int history;
    private final List<Member> members = new ArrayList<>();
    private ModelStore store = new ModelStore();
    private String id = "c1";
    private Optional<OpenPoll> poll = Optional.empty();

    private static final class Member {
        long applied;
        long forgotten;
    }

    /** A long poll registered on a member. {@code onItsWay} holds the event in flight to the client, if any. */
    private record OpenPoll(
            int member, long wanted, Scope scope, long registeredAt, Optional<PollEnd.Event> onItsWay) {}

    ModelCluster(int size, int history) {
        this.history = history;
        for (int i = 0; i < size; i++) {
            members.add(new Member());
        }
        store.internal();
        members.forEach(member -> member.applied = 1);
    }

    ModelStore store() {
        return store;
    }

    String id() {
        return id;
    }

    /** Applies up to {@code count} log entries on a member. A matching entry wakes that member's open poll. */
    void apply(int number, long count) {
        Member member = members.get(number % members.size());
        for (long i = 0; i < count && member.applied < store.index(); i++) {
            member.applied++;
            long index = member.applied;
            poll = poll.map(open -> members.get(open.member()) == member
                            && open.onItsWay().isEmpty()
                            && index >= open.wanted()
                            && store.wakes(index, open.scope())
                    ? new OpenPoll(
                            open.member(),
                            open.wanted(),
                            open.scope(),
                            open.registeredAt(),
                            store.at(index).event())
                    : open);
        }
    }

    void applyAll() {
        for (int i = 0; i < members.size(); i++) {
            apply(i, Long.MAX_VALUE);
        }
    }

    /** Catches a member up from a snapshot. The skipped changes do not wake its open poll. */
    void applySnapshot(int number) {
        members.get(number % members.size()).applied = store.index();
    }

    /**
     * Restarts a member, keeping at most {@code remembered} entries of its history. Returns whether the restart broke
     * the open poll.
     */
    boolean restart(int number, long remembered) {
        Member member = members.get(number % members.size());
        member.forgotten = Math.max(member.forgotten, member.applied - remembered);
        if (poll.filter(open -> members.get(open.member()) == member).isPresent()) {
            poll = Optional.empty();
            return true;
        }
        return false;
    }

    /** Restores all members from a backup taken at the given index. */
    void restore(long index, String newId) {
        store = store.restoredTo(index);
        id = newId;
        poll = Optional.empty();
        members.forEach(member -> {
            member.applied = index;
            member.forgotten = Math.min(member.forgotten, index);
        });
    }

    void abandonPoll() {
        poll = Optional.empty();
    }

    URI endpoint(int number) {
        return URI.create("http://m" + number % members.size() + ":2379");
    }

    /** Opens a long poll. Returns its response headers, or an error if the index is no longer in the history. */
    Object open(int number, long wanted, Scope scope, Duration now) {
        int index = number % members.size();
        Member member = members.get(index);
        long oldest = Math.max(1, Math.max(member.applied - history, member.forgotten) + 1);
        if (wanted < oldest) {
            return new PollEnd.Refused(
                    new ErrorBody(401, "The event in requested index is outdated and cleared", "", member.applied),
                    id,
                    endpoint(number));
        }
        Optional<PollEnd.Event> found = Optional.empty();
        for (long i = wanted; i <= member.applied && found.isEmpty(); i++) {
            if (store.isInHistoryFor(i, scope)) {
                found = store.at(i).event();
            }
        }
        poll = Optional.of(new OpenPoll(index, wanted, scope, member.applied, found));
        return new PollHead(endpoint(number), id, member.applied, true, false, now);
    }

    /** Returns the event in flight, if there is one. Receiving an event closes the poll. */
    Optional<PollEnd.Event> take() {
        Optional<PollEnd.Event> event = poll.flatMap(OpenPoll::onItsWay);
        if (event.isPresent()) {
            poll = Optional.empty();
        }
        return event;
    }

    /**
     * Returns whether the open poll found no event in the history. Such an event would immediately follow the response
     * headers.
     */
    boolean isSilent() {
        return poll.filter(open -> open.onItsWay()
                        .filter(event -> event.node().modifiedIndex() <= open.registeredAt())
                        .isEmpty())
                .isPresent();
    }

    /** Performs a quorum read, which always sees the latest state. */
    ReadEnd.Found read(int number, String key) {
        return new ReadEnd.Found(endpoint(number), id, store.index(), store.get(key));
    }
}
