package dev.pinwheel.etcd.embedded.cluster.members;

import dev.pinwheel.etcd.embedded.cluster.members.MembershipException.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** The members of a cluster. Thread-safe. */
public final class Membership {
    private final Object lock = new Object();
    private final Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
    private final Set<Long> removed = new HashSet<>();
    /** The members that do not count for the quorum. */
    private final Set<Long> learners = new HashSet<>();

    public Membership(Collection<Member> founders) {
        founders.forEach(member -> members.put(member.id(), member));
    }

    /** Returns all members in the order of their ids. */
    public List<Member> all() {
        synchronized (lock) {
            return List.copyOf(members.values());
        }
    }

    public Optional<Member> find(long id) {
        synchronized (lock) {
            return Optional.ofNullable(members.get(id));
        }
    }

    /** Returns the number of voting members, including those that have not started. */
    public int voters() {
        synchronized (lock) {
            return members.size() - learners.size();
        }
    }

    /** Adds a member that has not started. */
    public Member add(List<String> peerUrls, Instant now) throws MembershipException {
        synchronized (lock) {
            // etcd rejects a new voting member until the previously added one has started.
            if (started(members.values()) < voters()) {
                throw quorumAtRisk();
            }
            return add(new Member(newId(peerUrls, now), "", peerUrls, List.of()));
        }
    }

    /** Adds a learner (a non-voting member). A cluster can have at most one. */
    public Member addLearner(List<String> peerUrls, Instant now) throws MembershipException {
        synchronized (lock) {
            return add(new Member(newId(peerUrls, now), "", peerUrls, List.of(), true));
        }
    }

    /** Marks an added member as started by setting its name and client URLs. */
    public Member start(long id, String name, List<String> clientUrls) {
        synchronized (lock) {
            Member started = Optional.ofNullable(members.get(id))
                    .orElseThrow(() -> new IllegalStateException(
                            "cannot start member " + Long.toHexString(id) + ": a client removed it"))
                    .startedAs(name, clientUrls);
            members.put(id, started);
            return started;
        }
    }

    /** Promotes a learner to a voting member. */
    public void promote(long id) throws MembershipException {
        synchronized (lock) {
            Member member = existing(id);
            if (!member.isLearner()) {
                throw new MembershipException(Reason.NOT_A_LEARNER, "membership: can only promote a learner member");
            }
            if (!member.hasStarted()) {
                throw new MembershipException(
                        Reason.LEARNER_NOT_READY,
                        "etcdserver: can only promote a learner member which is in sync with leader");
            }
            members.put(id, member.withVote());
            learners.remove(id);
        }
    }

    /** Lists a learner as a voting member without adding it to the quorum size, to imitate a bug in etcd 3.4. */
    public void hideLearner(long id) {
        synchronized (lock) {
            members.computeIfPresent(id, (_, member) -> member.withVote());
        }
    }

    public void update(long id, List<String> peerUrls) throws MembershipException {
        synchronized (lock) {
            Member old = existing(id);
            requireUnused(peerUrls, others(id));
            members.put(id, old.withPeerUrls(peerUrls));
        }
    }

    public void remove(long id) throws MembershipException {
        synchronized (lock) {
            if (!canRemove(id)) {
                throw quorumAtRisk();
            }
            existing(id);
            members.remove(id);
            learners.remove(id);
            removed.add(id);
        }
    }

    /** Returns whether member {@code id} can be removed: a majority of the remaining voters must have started. */
    public boolean canRemove(long id) {
        synchronized (lock) {
            List<Member> rest =
                    others(id).stream().filter(member -> !member.isLearner()).toList();
            return started(rest) > rest.size() / 2;
        }
    }

    public boolean hasRemoved(long id) {
        synchronized (lock) {
            return removed.contains(id);
        }
    }

    private Member add(Member member) throws MembershipException {
        if (members.containsKey(member.id())) {
            throw new MembershipException(Reason.ID_IN_USE, "membership: ID exists");
        }
        requireUnused(member.peerUrls(), members.values());
        if (member.isLearner() && members.values().stream().anyMatch(Member::isLearner)) {
            throw new MembershipException(Reason.TOO_MANY_LEARNERS, "membership: too many learner members in cluster");
        }
        members.put(member.id(), member);
        if (member.isLearner()) {
            learners.add(member.id());
        }
        return member;
    }

    private Member existing(long id) throws MembershipException {
        if (removed.contains(id)) {
            throw new MembershipException(Reason.REMOVED_MEMBER, "Member permanently removed: " + Long.toHexString(id));
        }
        Member member = members.get(id);
        if (member == null) {
            throw new MembershipException(Reason.UNKNOWN_MEMBER, "No such member: " + Long.toHexString(id));
        }
        return member;
    }

    private List<Member> others(long id) {
        return members.values().stream().filter(member -> member.id() != id).toList();
    }

    private static void requireUnused(List<String> urls, Collection<Member> others) throws MembershipException {
        if (others.stream().flatMap(member -> member.peerUrls().stream()).anyMatch(urls::contains)) {
            throw new MembershipException(Reason.URL_IN_USE, "membership: peerURL exists");
        }
    }

    private static MembershipException quorumAtRisk() {
        return new MembershipException(Reason.QUORUM_AT_RISK, "Internal Server Error");
    }

    private static long started(Collection<Member> members) {
        return members.stream()
                .filter(member -> member.hasStarted() && !member.isLearner())
                .count();
    }

    // The ID depends on the time, so that a removed member gets a new ID if it is added again.
    private static long newId(List<String> peerUrls, Instant now) {
        String seed = String.join("", peerUrls) + now.getEpochSecond();
        return UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }
}
