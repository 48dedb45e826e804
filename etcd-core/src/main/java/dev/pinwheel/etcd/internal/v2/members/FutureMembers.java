package dev.pinwheel.etcd.internal.v2.members;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.MembersOperations;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.members.AsyncMembersApi;
import dev.pinwheel.etcd.v2.members.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for members. Thread-safe. */
public record FutureMembers(Calls calls, MembersOperations operations) implements AsyncMembersApi {

    @Override
    public CompletableFuture<List<Member>> list() {
        return calls.observeFuture(V2Names.MEMBERS_LIST, operations.list());
    }

    @Override
    public CompletableFuture<Member> leader() {
        return calls.observeFuture(V2Names.MEMBERS_LEADER, operations.leader());
    }

    @Override
    public CompletableFuture<Member> add(String... peerUrls) {
        return calls.observeFuture(V2Names.MEMBERS_ADD, operations.add(peerUrls));
    }

    @Override
    public CompletableFuture<Void> update(String id, String... peerUrls) {
        return calls.observeFuture(V2Names.MEMBERS_UPDATE, operations.update(id, peerUrls));
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
        return calls.observeFuture(V2Names.MEMBERS_REMOVE, operations.remove(id));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncMembersApi.class, calls);
    }
}
