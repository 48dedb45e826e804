package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v2.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RangeResult;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.TransactionResult;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoReader;
import java.util.List;
import java.util.Optional;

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

        /** Deletes the key of this candidate, but not a newer one. */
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

    /** The fields of all requests of this service. */
    private record Request(Bytes name, long lease, Bytes value, Optional<Candidate> leader) {}

    void addTo(Methods methods) {
        Methods.Service service = methods.service("v3electionpb.Election");
        service.stream("Campaign", call -> new SingleRequest(call, request -> campaign(call, named(request))));
        service.stream(
                "Leader",
                call -> new SingleRequest(
                        call, request -> leader(call, named(request).name())));
        service.stream(
                "Observe",
                call -> new SingleRequest(
                        call,
                        request ->
                                new Observer(call, member, store, named(request).name()).start()));
        service.stream("Proclaim", call -> new SingleRequest(call, request -> proclaim(call, ofLeader(request))));
        service.stream("Resign", call -> new SingleRequest(call, request -> resign(call, ofLeader(request))));
    }

    private void campaign(Call call, Request request) {
        Recipe recipe = new Recipe(call, member, store);
        recipe.withLease(request.lease(), lease -> {
            Bytes key = Recipe.key(request.name(), lease);
            Transaction candidacy = new Transaction(
                    List.of(Recipe.createdAt(key, 0)),
                    List.of(new Put(key, request.value(), lease, false, false, false)),
                    List.of(Range.of(key)));
            recipe.execute(candidacy, result -> {
                if (result.succeeded()) {
                    Candidate candidate = new Candidate(request.name(), key, result.revision(), lease);
                    awaitVictory(call, recipe, candidate, result);
                    return;
                }
                // With this lease, the client is a candidate already.
                KeyValue old =
                        ((RangeResult) result.results().get(0)).keyValues().get(0);
                Candidate candidate = new Candidate(request.name(), key, old.createRevision(), lease);
                if (old.value().equals(request.value())) {
                    awaitVictory(call, recipe, candidate, result);
                } else {
                    recipe.execute(
                            candidate.proclamation(request.value()),
                            proclaimed -> awaitVictory(call, recipe, candidate, result));
                }
            });
        });
    }

    private void awaitVictory(Call call, Recipe recipe, Candidate candidate, TransactionResult candidacy) {
        Runnable stopWaiting = recipe.resignAtEnd(candidate.resignation());
        recipe.awaitOlder(candidate.name(), candidate.revision(), () -> {
            stopWaiting.run();
            call.send(response -> response.message(1, member.header(candidacy.revision()))
                    .message(
                            2,
                            leader -> leader.bytes(1, candidate.name())
                                    .bytes(2, candidate.key())
                                    .number(3, candidate.revision())
                                    .number(4, candidate.lease())));
            call.end();
        });
    }

    private void proclaim(Call call, Request request) {
        Recipe recipe = new Recipe(call, member, store);
        request.leader()
                .ifPresentOrElse(
                        leader -> recipe.withLease(
                                leader.lease(),
                                lease -> recipe.execute(leader.with(lease).proclamation(request.value()), result -> {
                                    if (result.succeeded()) {
                                        respond(call, result);
                                    } else {
                                        recipe.fail("election: not leader");
                                    }
                                })),
                        () -> refuseWithoutLeader(recipe));
    }

    private void resign(Call call, Request request) {
        Recipe recipe = new Recipe(call, member, store);
        request.leader()
                .ifPresentOrElse(
                        leader -> recipe.execute(leader.resignation(), result -> respond(call, result)),
                        () -> refuseWithoutLeader(recipe));
    }

    private void leader(Call call, Bytes name) {
        Recipe recipe = new Recipe(call, member, store);
        recipe.execute(Recipe.oldest(name), found -> {
            if (found.keyValues().isEmpty()) {
                recipe.fail("election: no leader");
                return;
            }
            call.send(response -> response.message(1, member.header(found.revision()))
                    .message(2, KvResponses.keyValue(found.keyValues().get(0))));
            call.end();
        });
    }

    private void respond(Call call, TransactionResult result) {
        call.send(response -> response.message(1, member.header(result.revision())));
        call.end();
    }

    private static void refuseWithoutLeader(Recipe recipe) {
        recipe.fail("\"leader\" field must be provided");
    }

    private static Request named(ProtoReader message) {
        Bytes name = Bytes.EMPTY;
        long lease = 0;
        Bytes value = Bytes.EMPTY;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> name = message.bytes();
                case 2 -> lease = message.number();
                case 3 -> value = message.bytes();
                default -> {}
            }
        }
        return new Request(name, lease, value, Optional.empty());
    }

    private static Request ofLeader(ProtoReader message) {
        Optional<Candidate> leader = Optional.empty();
        Bytes value = Bytes.EMPTY;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> leader = Optional.of(candidate(message.message()));
                case 2 -> value = message.bytes();
                default -> {}
            }
        }
        return new Request(Bytes.EMPTY, 0, value, leader);
    }

    private static Candidate candidate(ProtoReader message) {
        Bytes name = Bytes.EMPTY;
        Bytes key = Bytes.EMPTY;
        long revision = 0;
        long lease = 0;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> name = message.bytes();
                case 2 -> key = message.bytes();
                case 3 -> revision = message.number();
                case 4 -> lease = message.number();
                default -> {}
            }
        }
        return new Candidate(name, key, revision, lease);
    }
}
