package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.control.ActiveFaults;
import dev.pinwheel.etcd.embedded.control.RequestJournal;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.server.Handler;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Routes one member's HTTP requests to their handlers. Thread-safe. */
public final class V2Api {
    private final Replica replica;
    private final EtcdVersion version;
    private final List<Route> routes;

    /** Creates the API of one member. Calls {@code onRemoval} with the id of a member that a client removes. */
    public V2Api(V2Cluster cluster, Member self, LongConsumer onRemoval) {
        this.replica = cluster.replication().replica(self.id());
        this.version = cluster.version();
        OperationsApi operations = new OperationsApi(replica, version);
        List<Route> common = List.of(
                Route.exact("/version", "GET", (_, _) -> version()),
                Route.exact("/health", "GET", operations::health),
                Route.exact("/metrics", Route.ANY_METHOD, operations::metrics),
                Route.exact("/debug/vars", "GET", operations::variables),
                Route.exact("/config/local/log", "PUT", operations::logLevel));
        this.routes = cluster.servesV2()
                ? Stream.concat(v2(cluster, self, onRemoval), common.stream()).toList()
                : common;
    }

    /** Returns a handler that records the requests of clients, and applies faults to them. */
    public Handler handler(String name, RequestJournal journal, ActiveFaults faults) {
        return new RequestHandler(name, journal, faults, this);
    }

    /** Returns whether the member has found a leader since it started. Until then, it does not respond. */
    boolean isReady() {
        return replica.isReady();
    }

    /** Runs a task when the member is ready. */
    void whenReady(Runnable task) {
        replica.whenReady(task);
    }

    Response answer(Request request) {
        Response response = request.method().equals("OPTIONS") ? FullResponse.empty(200) : route(request);
        return response.with("Access-Control-Allow-Headers", "accept, content-type, authorization")
                .with("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
                .with("Access-Control-Allow-Origin", "*");
    }

    private Stream<Route> v2(V2Cluster cluster, Member self, LongConsumer onRemoval) {
        KeysApi keys = new KeysApi(cluster, replica);
        MembersApi members = new MembersApi(cluster, replica, onRemoval);
        AuthApi auth = new AuthApi(cluster, replica);
        StatisticsApi statistics = new StatisticsApi(cluster, self, replica);
        return Stream.of(
                Route.tree(KeysApi.PATH, "HEAD,GET,PUT,POST,DELETE", keys::respond),
                Route.tree(MembersApi.PATH, "GET,POST,DELETE,PUT", members::respond),
                Route.exact("/v2/machines", "GET,HEAD", members::machines),
                Route.exact(AuthApi.ENABLE, "GET,PUT,DELETE", auth::enable),
                Route.exact(AuthApi.USERS, "GET", auth::users),
                Route.exact(AuthApi.USERS + "/", "GET", auth::users),
                Route.tree(AuthApi.USERS, Route.ANY_METHOD, auth::user),
                Route.exact(AuthApi.ROLES, "GET", auth::roles),
                Route.exact(AuthApi.ROLES + "/", "GET", auth::roles),
                Route.tree(AuthApi.ROLES, Route.ANY_METHOD, auth::role),
                Route.exact("/v2/stats/self", "GET", statistics::self),
                Route.exact("/v2/stats/leader", "GET", statistics::leader),
                Route.exact("/v2/stats/store", "GET", statistics::store));
    }

    private Response route(Request request) {
        if (request.target().equals("*")) {
            return FullResponse.empty(400).with("Connection", "close");
        }
        String path;
        try {
            path = PercentEncoding.decodePath(request.rawPath());
        } catch (MalformedInputException malformed) {
            return FullResponse.text(400, "400 Bad Request").with("Connection", "close");
        }
        String cleanPath = CleanPath.of(path);
        if (!cleanPath.equals(path)) {
            return CleanPath.redirect(request, cleanPath);
        }
        Optional<Route> route =
                routes.stream().filter(known -> known.matches(path)).findFirst();
        return route.isPresent()
                ? route.get().respond(request, path)
                : FullResponse.plainError(404, "404 page not found");
    }

    private FullResponse version() {
        return FullResponse.json(
                200, "{\"etcdserver\":\"" + version.release() + "\",\"etcdcluster\":\"" + version.minor() + ".0\"}");
    }
}
