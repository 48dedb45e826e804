package dev.pinwheel.etcd.internal.v2.members;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.members.AsyncMembersApi;
import dev.pinwheel.etcd.v2.members.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for members. Thread-safe. */
public final class FutureMembers implements AsyncMembersApi {
    private final Calls calls;
    private final MembersOperations operations;

    /** Runs the operations as these calls. */
    public FutureMembers(Calls calls, MembersOperations operations) {
        this.calls = calls;
        this.operations = operations;
    }

    @Override
    public CompletableFuture<List<Member>> list() {
        return calls.start(operations.list());
    }

    @Override
    public CompletableFuture<Member> leader() {
        return calls.start(operations.leader());
    }

    @Override
    public CompletableFuture<Member> add(String... peerUrls) {
        return calls.start(operations.add(peerUrls));
    }

    @Override
    public CompletableFuture<Void> update(String id, String... peerUrls) {
        return calls.start(operations.update(id, peerUrls));
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
        return calls.start(operations.remove(id));
    }
}
