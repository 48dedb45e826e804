package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.v2.auth.Access;
import dev.pinwheel.etcd.embedded.cluster.AppliedResult;
import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.cluster.WatchResult;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.state.v2.Action;
import dev.pinwheel.etcd.embedded.state.v2.CompareAndDelete;
import dev.pinwheel.etcd.embedded.state.v2.CompareAndSwap;
import dev.pinwheel.etcd.embedded.state.v2.Counter;
import dev.pinwheel.etcd.embedded.state.v2.Create;
import dev.pinwheel.etcd.embedded.state.v2.CreateInOrder;
import dev.pinwheel.etcd.embedded.state.v2.Delete;
import dev.pinwheel.etcd.embedded.state.v2.Event;
import dev.pinwheel.etcd.embedded.state.v2.Get;
import dev.pinwheel.etcd.embedded.state.v2.Key;
import dev.pinwheel.etcd.embedded.state.v2.KeysError;
import dev.pinwheel.etcd.embedded.state.v2.KeysErrorCode;
import dev.pinwheel.etcd.embedded.state.v2.KeysException;
import dev.pinwheel.etcd.embedded.state.v2.Operation;
import dev.pinwheel.etcd.embedded.state.v2.OperationResult;
import dev.pinwheel.etcd.embedded.state.v2.Set;
import dev.pinwheel.etcd.embedded.state.v2.Update;
import dev.pinwheel.etcd.embedded.state.v2.WatchRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves {@code /v2/keys}: turns requests into operations of the store, and their results into responses. */
final class KeysApi {
    static final String PATH = "/v2/keys";

    private final V2Cluster cluster;
    private final Replica replica;

    KeysApi(V2Cluster cluster, Replica replica) {
        this.cluster = cluster;
        this.replica = replica;
    }

    Response respond(Request request, String path) {
        try {
            KeysParameters parameters = KeysParameters.of(request);
            if (!isAllowed(request, path, parameters)) {
                throw new KeysException(KeysErrorCode.UNAUTHORIZED, "Insufficient credentials");
            }
            Key key = key(path);
            return parameters.isWatch()
                    ? watch(key, parameters)
                    : execute(operation(request.method(), key, parameters), parameters, request.record());
        } catch (KeysException refused) {
            return failure(refused.at(0));
        }
    }

    private boolean isAllowed(Request request, String path, KeysParameters parameters) {
        // Count a store read, because etcd reads its store to check whether authentication is enabled, and that shows
        // up in its statistics.
        replica.count(cluster.accounts().hasChanged() ? Counter.GETS_SUCCESS : Counter.GETS_FAIL);
        boolean reads = request.method().equals("GET") || request.isHead();
        return cluster.accounts()
                .allows(
                        Credentials.of(request),
                        reads ? Access.READ : Access.WRITE,
                        parameters.recursive() ? Access.Extent.TREE : Access.Extent.NODE,
                        path.substring(PATH.length()));
    }

    private Response watch(Key key, KeysParameters parameters) {
        WatchRequest watch = new WatchRequest(key, parameters.recursive(), parameters.stream(), parameters.waitIndex());
        return switch (replica.watch(watch)) {
            case WatchResult.Refused refused -> failure(refused.error());
            case WatchResult.Started started -> {
                Response response = withIndex(EventStream.of(started.events(), !parameters.stream()), started.index());
                yield withRaft(response, started.raftIndex(), started.raftTerm());
            }
        };
    }

    private Response execute(Operation operation, KeysParameters parameters, RequestRecord record) {
        if (operation instanceof Get get && !get.quorum()) {
            return response(replica.read(get), parameters);
        }
        CompletableFuture<AppliedResult> proposed = replica.propose(operation, result -> record(result, record));
        KeysException timeout = new KeysException(KeysErrorCode.RAFT_INTERNAL, "etcdserver: request timed out");
        return PendingResponse.of(
                proposed.thenApply(applied -> response(applied, parameters)),
                cluster.requestTimeout(),
                failure(timeout.at(0)));
    }

    private static void record(OperationResult result, RequestRecord record) {
        if (result instanceof OperationResult.Done done && done.event().action() != Action.GET) {
            record.applied(done.index());
        }
    }

    private static Key key(String path) {
        String below = path.substring(PATH.length());
        String key = below.endsWith("/") ? below.substring(0, below.length() - 1) : below;
        return key.isEmpty() ? Key.ROOT : new Key(key);
    }

    private Operation operation(String method, Key key, KeysParameters parameters) {
        Optional<Instant> expiration = parameters.expiration(cluster.clock().instant());
        return switch (method) {
            case "PUT" -> put(key, parameters, expiration);
            case "POST" -> new CreateInOrder(key, parameters.kind(), parameters.value(), expiration);
            case "DELETE" ->
                parameters.compares()
                        ? new CompareAndDelete(key, parameters.comparison())
                        : new Delete(key, extent(parameters));
            case "HEAD" -> new Get(key, parameters.recursive(), parameters.sorted(), false);
            default -> new Get(key, parameters.recursive(), parameters.sorted(), parameters.quorum());
        };
    }

    private static Operation put(Key key, KeysParameters parameters, Optional<Instant> expiration) {
        if (parameters.prevExist().isPresent() && !parameters.prevExist().get()) {
            return new Create(key, parameters.kind(), parameters.value(), expiration);
        }
        if (parameters.compares()) {
            return new CompareAndSwap(key, parameters.comparison(), parameters.newValue(), expiration);
        }
        return parameters.prevExist().isPresent()
                ? new Update(key, parameters.newValue(), expiration)
                : new Set(key, parameters.kind(), parameters.newValue(), expiration);
    }

    private static Delete.Extent extent(KeysParameters parameters) {
        if (parameters.recursive()) {
            return Delete.Extent.TREE;
        }
        return parameters.isDirectory() ? Delete.Extent.EMPTY_DIRECTORY : Delete.Extent.FILE;
    }

    private Response response(AppliedResult applied, KeysParameters parameters) {
        return switch (applied.result()) {
            case OperationResult.Refused refused -> failure(refused.error());
            case OperationResult.Done(Event event, long index) -> {
                String body = parameters.noValueOnSuccess() && canOmitNodes(event.action())
                        ? KeysJson.actionOnly(event)
                        : KeysJson.of(event);
                boolean isNew = event.action() == Action.CREATE
                        || (event.action() == Action.SET && event.previous().isEmpty());
                Response response = withIndex(FullResponse.json(isNew ? 201 : 200, body), index);
                yield withRaft(response, applied.raftIndex(), applied.raftTerm());
            }
        };
    }

    private static boolean canOmitNodes(Action action) {
        return switch (action) {
            case SET, CREATE, UPDATE, COMPARE_AND_SWAP -> true;
            case GET, DELETE, COMPARE_AND_DELETE, EXPIRE -> false;
        };
    }

    private Response failure(KeysError error) {
        return withIndex(FullResponse.json(error.code().status(), KeysJson.of(error)), error.index());
    }

    private Response withIndex(Response response, long index) {
        return response.with("X-Etcd-Cluster-Id", cluster.hexId()).with("X-Etcd-Index", Long.toString(index));
    }

    private static Response withRaft(Response response, long index, long term) {
        return response.with("X-Raft-Index", Long.toString(index)).with("X-Raft-Term", Long.toString(term));
    }
}
