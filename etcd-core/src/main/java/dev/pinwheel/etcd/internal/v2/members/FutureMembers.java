package dev.pinwheel.etcd.internal.v2.members;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.members.AsyncMembersApi;
import dev.pinwheel.etcd.v2.members.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for members. Thread-safe. */
public record FutureMembers(Calls calls, MembersOperations operations) implements AsyncMembersApi {

    @Override
    public CompletableFuture<List<Member>> list() {
        return calls.observeFuture("members.list", operations.list());
    }

    @Override
    public CompletableFuture<Member> leader() {
        return calls.observeFuture("members.leader", operations.leader());
    }

    @Override
    public CompletableFuture<Member> add(String... peerUrls) {
        return calls.observeFuture("members.add", operations.add(peerUrls));
    }

    @Override
    public CompletableFuture<Void> update(String id, String... peerUrls) {
        return calls.observeFuture("members.update", operations.update(id, peerUrls));
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
        return calls.observeFuture("members.remove", operations.remove(id));
    }
}
