package dev.pinwheel.etcd.internal.v2.members;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.members.MembersApi;
import java.util.List;

/** The blocking API for members. Thread-safe. */
public record BlockingMembers(Calls calls, MembersOperations operations) implements MembersApi {

    @Override
    public List<Member> list() {
        return calls.await(operations.list());
    }

    @Override
    public Member leader() {
        return calls.await(operations.leader());
    }

    @Override
    public Member add(String... peerUrls) {
        return calls.await(operations.add(peerUrls));
    }

    @Override
    public void update(String id, String... peerUrls) {
        calls.await(operations.update(id, peerUrls));
    }

    @Override
    public void remove(String id) {
        calls.await(operations.remove(id));
    }
}
