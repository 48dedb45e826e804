package dev.pinwheel.etcd.internal.v2.members;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.MembersOperations;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.members.MembersApi;
import java.util.List;

/** The blocking API for members. Thread-safe. */
public record BlockingMembers(Calls calls, MembersOperations operations) implements MembersApi {

    @Override
    public List<Member> list() {
        return calls.observe(V2Names.MEMBERS_LIST, operations.list());
    }

    @Override
    public Member leader() {
        return calls.observe(V2Names.MEMBERS_LEADER, operations.leader());
    }

    @Override
    public Member add(String... peerUrls) {
        return calls.observe(V2Names.MEMBERS_ADD, operations.add(peerUrls));
    }

    @Override
    public void update(String id, String... peerUrls) {
        calls.observe(V2Names.MEMBERS_UPDATE, operations.update(id, peerUrls));
    }

    @Override
    public void remove(String id) {
        calls.observe(V2Names.MEMBERS_REMOVE, operations.remove(id));
    }

    @Override
    public String toString() {
        return ViewText.of(MembersApi.class, calls);
    }
}
