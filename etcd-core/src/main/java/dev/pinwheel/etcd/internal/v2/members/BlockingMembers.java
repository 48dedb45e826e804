package dev.pinwheel.etcd.internal.v2.members;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.members.MembersApi;
import java.util.List;

/** The blocking API for members. Thread-safe. */
public record BlockingMembers(Calls calls, MembersOperations operations) implements MembersApi {

    @Override
    public List<Member> list() {
        return calls.observe("members.list", operations.list());
    }

    @Override
    public Member leader() {
        return calls.observe("members.leader", operations.leader());
    }

    @Override
    public Member add(String... peerUrls) {
        return calls.observe("members.add", operations.add(peerUrls));
    }

    @Override
    public void update(String id, String... peerUrls) {
        calls.observe("members.update", operations.update(id, peerUrls));
    }

    @Override
    public void remove(String id) {
        calls.observe("members.remove", operations.remove(id));
    }
}
