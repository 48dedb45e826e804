package dev.pinwheel.etcd.embedded.cluster.members;

import java.util.List;

/**
 * A member of a cluster.
 *
 * @param id an unsigned number
 * @param name empty until the member has started
 * @param isLearner whether the member receives the data but has no vote
 */
public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {

    /** Creates a voting member. */
    public Member(long id, String name, List<String> peerUrls, List<String> clientUrls) {
        this(id, name, peerUrls, clientUrls, false);
    }

    /** Returns the id as the API shows it. */
    public String hexId() {
        return Long.toHexString(id);
    }

    /** Returns whether this member has ever started. */
    public boolean hasStarted() {
        return !name.isEmpty();
    }

    Member startedAs(String newName, List<String> newUrls) {
        return new Member(id, newName, peerUrls, newUrls, isLearner);
    }

    Member withPeerUrls(List<String> newUrls) {
        return new Member(id, name, newUrls, clientUrls, isLearner);
    }

    Member withVote() {
        return new Member(id, name, peerUrls, clientUrls);
    }
}
