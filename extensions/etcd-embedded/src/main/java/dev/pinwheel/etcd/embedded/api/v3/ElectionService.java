package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RangeResult;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.TransactionResult;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.util.List;

/** Elects leaders among clients. */
final class ElectionService {
    private final V3Member member;
    private final GuardedStore store;

    ElectionService(V3Member member, GuardedStore store) {
        this.member = member;
        this.store = store;
    }

    /** A candidate, or the leader. */
    private record Candidate(Bytes name, Bytes key, long revision, long lease) {

        /** Returns a transaction that deletes this candidate's key, unless the key has since been recreated. */
        Transaction resignation() {
            DeleteRange deletion = new DeleteRange(key, Bytes.EMPTY, false);
            return new Transaction(List.of(Recipe.createdAt(key, revision)), List.of(deletion), List.of());
        }

        Candidate with(long newLease) {
            return new Candidate(name, key, revision, newLease);
        }

        Transaction proclamation(Bytes value) {
            Put put = new Put(key, value, lease, false, false, false);
            return new Transaction(List.of(Recipe.createdAt(key, revision)), List.of(put), List.of());
        }
    }

    void addTo(Methods methods) {
        methods.service("v3electionpb.Election")
                .single("Campaign", this::campaign)
                .single("Leader", (call, request) -> leader(call, request.bytes(1)))
                .single("Observe", (call, request) -> new Observer(call, member, store, request.bytes(1)).start())
                .single("Proclaim", this::proclaim)
                .single("Resign", this::resign);
    }

    private void campaign(Call call, ProtoMessage request) {
        Bytes name = request.bytes(1);
        Bytes value = request.bytes(3);
        Recipe recipe = new Recipe(call, member, store);
        recipe.withLease(request.number(2), lease -> {
            Bytes key = Recipe.key(name, lease);
            Transaction candidacy = new Transaction(
                    List.of(Recipe.createdAt(key, 0)),
                    List.of(new Put(key, value, lease, false, false, false)),
                    List.of(Range.of(key)));
            recipe.execute(candidacy, result -> {
                if (result.succeeded()) {
                    Candidate candidate = new Candidate(name, key, result.revision(), lease);
                    awaitVictory(call, recipe, candidate, result);
                    return;
                }
                // The key exists, so the client is already a candidate with this lease.
                KeyValue old =
                        ((RangeResult) result.results().get(0)).keyValues().get(0);
                Candidate candidate = new Candidate(name, key, old.createRevision(), lease);
                if (old.value().equals(value)) {
                    awaitVictory(call, recipe, candidate, result);
                } else {
                    recipe.execute(candidate.proclamation(value), _ -> awaitVictory(call, recipe, candidate, result));
                }
            });
        });
    }

    private void awaitVictory(Call call, Recipe recipe, Candidate candidate, TransactionResult candidacy) {
        Runnable stopWaiting = recipe.resignAtEnd(candidate.resignation());
        recipe.awaitOlder(candidate.name(), candidate.revision(), () -> {
            stopWaiting.run();
            call.respond(response -> response.message(1, member.header(candidacy.revision()))
                    .message(
                            2,
                            leader -> leader.bytes(1, candidate.name())
                                    .bytes(2, candidate.key())
                                    .number(3, candidate.revision())
                                    .number(4, candidate.lease())));
        });
    }

    private void proclaim(Call call, ProtoMessage request) {
        Candidate leader = claimedLeader(request);
        Bytes value = request.bytes(2);
        Recipe recipe = new Recipe(call, member, store);
        recipe.withLease(
                leader.lease(),
                lease -> recipe.execute(leader.with(lease).proclamation(value), result -> {
                    if (result.succeeded()) {
                        respond(call, result);
                    } else {
                        recipe.fail("election: not leader");
                    }
                }));
    }

    private void resign(Call call, ProtoMessage request) {
        new Recipe(call, member, store).execute(claimedLeader(request).resignation(), result -> respond(call, result));
    }

    private static Candidate claimedLeader(ProtoMessage request) {
        if (!request.has(1)) {
            throw EtcdError.exception(GrpcStatus.UNKNOWN, "\"leader\" field must be provided");
        }
        ProtoMessage leader = request.message(1);
        return new Candidate(leader.bytes(1), leader.bytes(2), leader.number(3), leader.number(4));
    }

    private void leader(Call call, Bytes name) {
        Recipe recipe = new Recipe(call, member, store);
        recipe.execute(Recipe.oldest(name), found -> {
            if (found.keyValues().isEmpty()) {
                recipe.fail("election: no leader");
                return;
            }
            call.respond(response -> response.message(1, member.header(found.revision()))
                    .message(2, KvResponses.keyValue(found.keyValues().get(0))));
        });
    }

    private void respond(Call call, TransactionResult result) {
        call.respond(response -> response.message(1, member.header(result.revision())));
    }
}
