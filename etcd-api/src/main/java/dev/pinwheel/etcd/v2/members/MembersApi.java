package dev.pinwheel.etcd.v2.members;

import java.util.List;

/**
 * Lists and changes the members of the cluster.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: a {@link MembersException} if etcd rejects the
 * request, or another subclass if no endpoint can serve the call in time. Invalid arguments cause an
 * {@link IllegalArgumentException} before anything is sent. Thread-safe.
 *
 * <p>A change requires a quorum, and etcd may apply it even after reporting a timeout. If a call fails with the outcome
 * {@link dev.pinwheel.etcd.Outcome#UNKNOWN}, the change can still take effect later, even if {@link #list} does not
 * show it yet. A member that removes itself may stop before it responds.
 */
public interface MembersApi {

    /**
     * Returns all members sorted by ID, including those that have not started. Works without a leader. If Java cannot
     * parse one of a member's URLs, the client omits that URL and logs a warning.
     */
    List<Member> list();

    /**
     * Returns the leader. A partitioned member may report the old leader for a second or two.
     *
     * @throws dev.pinwheel.etcd.ClusterException if no endpoint knows a leader
     */
    Member leader();

    /**
     * Adds a member, and returns it with its id. Start the member afterwards.
     *
     * <p>The new member immediately counts towards the quorum, so a single-member cluster cannot accept writes until
     * the second member has started.
     *
     * @param peerUrls one or more URLs at which the other members will reach it, such as "http://10.0.0.4:2380",
     *     without a path
     * @throws MembersException if a member already has one of the URLs ({@link MembersException#isPeerUrlTaken()})
     */
    Member add(String... peerUrls);

    /**
     * Replaces the peer URLs of a member.
     *
     * @param id the member's id, in hexadecimal
     * @param peerUrls one or more URLs, as for {@link #add}
     * @throws MembersException if the member does not exist ({@link MembersException#isMemberNotFound()}), or another
     *     member has one of the URLs ({@link MembersException#isPeerUrlTaken()})
     * @throws dev.pinwheel.etcd.ClusterException if the member was removed, because etcd then responds with status 500
     */
    void update(String id, String... peerUrls);

    /**
     * Removes a member permanently. The member's process exits.
     *
     * @param id the member's id, in hexadecimal
     * @throws MembersException if the member never existed ({@link MembersException#isMemberNotFound()}), or was
     *     already removed ({@link MembersException#isMemberRemoved()})
     */
    void remove(String id);
}
