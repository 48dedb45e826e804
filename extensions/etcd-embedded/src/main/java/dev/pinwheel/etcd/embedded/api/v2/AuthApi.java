package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.v2.auth.Accounts;
import dev.pinwheel.etcd.embedded.api.v2.auth.AuthException;
import dev.pinwheel.etcd.embedded.api.v2.auth.Role;
import dev.pinwheel.etcd.embedded.api.v2.auth.User;
import dev.pinwheel.etcd.embedded.api.v2.auth.UserChange;
import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Serves {@code /v2/auth}. */
final class AuthApi {
    static final String ENABLE = "/v2/auth/enable";
    static final String USERS = "/v2/auth/users";
    static final String ROLES = "/v2/auth/roles";

    private final V2Cluster cluster;
    private final Replica replica;
    private final Accounts accounts;

    AuthApi(V2Cluster cluster, Replica replica) {
        this.cluster = cluster;
        this.replica = replica;
        this.accounts = cluster.accounts();
    }

    private interface Endpoint {
        Response respond() throws AuthException, MalformedInputException, NoQuorumException;
    }

    /** A change without a result. */
    private interface Change {
        void apply(Accounts accounts) throws AuthException;
    }

    Response enable(Request request, String path) {
        return switch (request.method()) {
            case "GET" -> withClusterId(FullResponse.json(200, "{\"enabled\":" + accounts.isEnabled() + "}\n"));
            case "PUT" -> {
                // Without a quorum, etcd cannot read the root user, so it reports that the user is missing.
                Response noRoot = FullResponse.message(409, "auth: No root user available, please create one");
                yield administer(
                        request,
                        () -> emptyAfter(Accounts::enable),
                        PendingResponse.timeout(cluster.requestTimeout(), noRoot));
            }
            default -> administer(request, () -> emptyAfter(Accounts::disable));
        };
    }

    Response users(Request request, String path) {
        return administer(request, () -> {
            JsonWriter json = new JsonWriter().open('{').name("users");
            List<User> users = accounts.users();
            if (users.isEmpty()) {
                json.literal("null");
            } else {
                json.open('[');
                users.forEach(user -> AuthJson.write(user, existingRoles(user), json));
                json.close(']');
            }
            return FullResponse.json(200, json.close('}') + "\n");
        });
    }

    Response roles(Request request, String path) {
        return administer(request, () -> {
            JsonWriter json = new JsonWriter().open('{').name("roles").open('[');
            accounts.roles().forEach(role -> AuthJson.write(role, json));
            return FullResponse.json(200, json.close(']').close('}') + "\n");
        });
    }

    Response user(Request request, String path) {
        return withName(request, path, USERS, this::namedUser);
    }

    Response role(Request request, String path) {
        return withName(request, path, ROLES, this::namedRole);
    }

    private Response namedUser(Request request, String name) {
        return switch (request.method()) {
            case "GET" -> administer(request, () -> FullResponse.json(200, userWithRoles(name)));
            // Double the timeout, because etcd makes two attempts that each time out.
            case "PUT" ->
                administer(
                        request,
                        () -> putUser(AuthJson.userChange(JsonReader.first(request.body())), name),
                        timeout(cluster.requestTimeout().multipliedBy(2)));
            default -> administer(request, () -> emptyAfter(all -> all.deleteUser(name)));
        };
    }

    private Response namedRole(Request request, String name) {
        return administer(request, () -> switch (request.method()) {
            case "GET" -> FullResponse.json(200, AuthJson.ofRole(accounts.role(name)));
            case "PUT" -> putRole(AuthJson.roleChange(JsonReader.first(request.body())), name);
            default -> emptyAfter(all -> all.deleteRole(name));
        });
    }

    static FullResponse insufficientCredentials() {
        return FullResponse.message(401, "Insufficient credentials");
    }

    private static PendingResponse timeout(Duration timeout) {
        return PendingResponse.timeout(timeout, FullResponse.message(500, "Internal Server Error"));
    }

    private Response administer(Request request, Endpoint endpoint) {
        return administer(request, endpoint, timeout(cluster.requestTimeout()));
    }

    private Response administer(Request request, Endpoint endpoint, PendingResponse withoutQuorum) {
        if (!accounts.isAdministrator(Credentials.of(request))) {
            return insufficientCredentials();
        }
        Response response;
        try {
            response = endpoint.respond();
        } catch (MalformedInputException malformed) {
            response = FullResponse.message(400, "Invalid JSON in request body.");
        } catch (NoQuorumException noQuorum) {
            response = withoutQuorum;
        } catch (AuthException refused) {
            response = FullResponse.message(refused.status(), refused.message());
        }
        return withClusterId(response);
    }

    private Response putUser(UserChange change, String name) throws AuthException, NoQuorumException {
        if (!change.name().equals(name)) {
            return FullResponse.message(400, "User JSON name does not match the name in the URL");
        }
        boolean changesRoles = !change.grant().isEmpty() || !change.revoke().isEmpty();
        if (changesRoles && !change.roles().isEmpty()) {
            return FullResponse.message(400, "User JSON contains both roles and grant/revoke");
        }
        if (!change.roles().isEmpty()) {
            return FullResponse.json(200, AuthJson.ofUser(change(all -> all.createUser(change))));
        }
        return change(all -> changesRoles || all.hasUser(name)
                ? FullResponse.json(200, AuthJson.ofUser(all.updateUser(change)))
                : FullResponse.json(201, AuthJson.ofUser(all.createUser(change))));
    }

    private Response putRole(AuthJson.RoleChange change, String name) throws AuthException, NoQuorumException {
        Role role = change.role();
        if (!role.name().equals(name)) {
            return FullResponse.message(400, "Role JSON name does not match the name in the URL");
        }
        if (!change.changesPermissions()) {
            return emptyAfter(all -> all.createRole(role)).withBody(201, AuthJson.ofRoleChange(change));
        }
        return role.permissions().isEmpty()
                ? FullResponse.json(
                        200, AuthJson.ofRole(change(all -> all.updateRole(name, change.grant(), change.revoke()))))
                : FullResponse.message(400, "Role JSON contains both permissions and grant/revoke");
    }

    private String userWithRoles(String name) throws AuthException {
        User user = accounts.user(name);
        List<Role> roles = new ArrayList<>();
        for (String role : user.effectiveRoles()) {
            roles.add(accounts.role(role));
        }
        JsonWriter json = new JsonWriter();
        AuthJson.write(user, roles, json);
        return json + "\n";
    }

    private List<Role> existingRoles(User user) {
        return user.effectiveRoles().stream()
                .flatMap(role -> accounts.findRole(role).stream())
                .toList();
    }

    private FullResponse emptyAfter(Change change) throws AuthException, NoQuorumException {
        return change(all -> {
            change.apply(all);
            return FullResponse.json(200, "");
        });
    }

    private <T> T change(Accounts.Change<T> change) throws AuthException, NoQuorumException {
        return replica.<T, AuthException>change(count -> accounts.change(change, count))
                .orElseThrow(NoQuorumException::new);
    }

    private Response withClusterId(Response response) {
        return response.with("X-Etcd-Cluster-Id", cluster.hexId());
    }

    /**
     * Extracts the user or role name, which must be the only path segment after {@code parent}, and passes it to
     * {@code endpoint}. Like etcd, validates the path before the method.
     */
    private static Response withName(
            Request request, String path, String parent, BiFunction<Request, String, Response> endpoint) {
        String below = path.substring(parent.length() + 1);
        String name = below.endsWith("/") ? below.substring(0, below.length() - 1) : below;
        return name.contains("/")
                ? FullResponse.message(400, "Invalid path")
                : Route.exact(path, "GET,PUT,DELETE", endpoint).respond(request, new Bytes(name).toString());
    }
}
