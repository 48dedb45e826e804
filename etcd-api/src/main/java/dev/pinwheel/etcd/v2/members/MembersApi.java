package dev.pinwheel.etcd.v2.members;

import java.util.List;

/**
 * Lists and changes the members of the cluster.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: a {@link MembersException} if etcd refuses, and
 * others if no endpoint can serve the call in time. Unusable arguments are an {@link IllegalArgumentException}, thrown
 * before anything is sent. Thread-safe.
 *
 * <p>A change needs a quorum, and etcd may apply it after its own timeout. After an exception with the outcome
 * {@link dev.pinwheel.etcd.Outcome#UNKNOWN}, the change can still be applied, also after a list of the members that
 * does not show it. A member that removes itself may stop before it responds.
 */
public interface MembersApi {

    /**
     * Returns all members in the order of their ids, including those that have not started. Works without a leader. A
     * URL that Java cannot parse is left out of its member, with a warning in the log.
     */
    List<Member> list();

    /**
     * Returns the leader. A member that is cut off from the others may name the old leader for a second or two.
     *
     * @throws dev.pinwheel.etcd.ClusterException if no endpoint knows a leader
     */
    Member leader();

    /**
     * Adds a member, and returns it with its id. Start the member afterwards.
     *
     * <p>It counts for the quorum at once. A cluster of one member therefore accepts no writes until the second has
     * started.
     *
     * @param peerUrls one or more URLs at which the other members will reach it, such as "http://10.0.0.4:2380",
     *     without a path
     * @throws MembersException if a member has one of the URLs already ({@link MembersException#isPeerUrlTaken()})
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
     * Removes a member for good. Its process ends.
     *
     * @param id the member's id, in hexadecimal
     * @throws MembersException if the member never existed ({@link MembersException#isMemberNotFound()}), or was
     *     removed before ({@link MembersException#isMemberRemoved()})
     */
    void remove(String id);
}
