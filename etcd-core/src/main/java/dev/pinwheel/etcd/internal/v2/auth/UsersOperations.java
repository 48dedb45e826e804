package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.internal.v2.json.JsonObject;
import dev.pinwheel.etcd.internal.v2.json.Utf8;
import dev.pinwheel.etcd.v2.auth.AuthException;
import dev.pinwheel.etcd.v2.auth.User;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/** Builds the requests of the users API and parses their responses. Does no I/O. */
record UsersOperations(JsonApi api) {
    private static final String PATH = "/v2/auth/users";

    ApiCall<List<User>> list() {
        return api.operation(Request.read(PATH), answer -> answer.objects("users", UsersOperations::user));
    }

    ApiCall<User> get(String name) {
        return api.operation(Request.read(pathOf(name)), UsersOperations::user);
    }

    Steps<User> add(String name, String password, String... roles) {
        AuthArguments.requirePassword(password);
        List<String> granted = checked(roles);
        granted.forEach(AuthArguments::requireGrantable);
        ApiCall<User> add = put(name, json -> {
            json.writeStringProperty("password", password);
            if (!granted.isEmpty()) {
                JsonApi.writeTexts(json, "roles", granted);
            }
        });
        return granted.isEmpty() ? requireMissing(name).then(_ -> add) : add;
    }

    ApiCall<Void> remove(String name) {
        return api.operation(Request.write("DELETE", pathOf(name), null));
    }

    ApiCall<User> grant(String name, String... roles) {
        List<String> granted = atLeastOne(roles);
        granted.forEach(AuthArguments::requireGrantable);
        return put(name, json -> JsonApi.writeTexts(json, "grant", granted));
    }

    ApiCall<User> revoke(String name, String... roles) {
        List<String> revoked = atLeastOne(roles);
        if ("root".equals(name) && revoked.contains("root")) {
            throw new IllegalArgumentException("cannot revoke the role \"root\" from the user \"root\": etcd would"
                    + " report success but keep the role. Use a new password to lock that user out");
        }
        return put(name, json -> JsonApi.writeTexts(json, "revoke", revoked));
    }

    Steps<User> changePassword(String name, String password) {
        AuthArguments.requirePassword(password);
        ApiCall<User> change = put(name, json -> json.writeStringProperty("password", password));
        return requirePresent(name).then(_ -> change);
    }

    /**
     * Fails with an etcd-style "already exists" error if the user exists, because adding the user again would change
     * the password.
     */
    private ApiCall<Boolean> requireMissing(String name) {
        return new ApiCall<>(Request.read(pathOf(name)), (request, answer) -> {
            try {
                requireUser(request, answer);
            } catch (AuthException refusal) {
                if (answer.status() == 404 && refusal.isUserNotFound()) {
                    return true;
                }
                throw refusal;
            }
            throw new AuthException(
                    "PUT " + pathOf(name), 409, "auth: User " + name + " already exists.", answer.endpoint());
        });
    }

    /** Fails with etcd's refusal if the user does not exist, because changing the password would add the user. */
    private ApiCall<Boolean> requirePresent(String name) {
        return new ApiCall<>(Request.read(pathOf(name)), this::requireUser);
    }

    /** Throws etcd's refusal, unless the response shows that the user exists. */
    private boolean requireUser(Request request, Response answer) throws UnreadableResponseException {
        try {
            api.requireSuccess(request, answer);
        } catch (AuthException refusal) {
            // "Role not found" refers to one of the user's roles, so the user exists.
            if (answer.status() != 404 || !refusal.isRoleNotFound()) {
                throw refusal;
            }
        }
        return true;
    }

    private ApiCall<User> put(String name, Consumer<JsonGenerator> change) {
        return api.operation(
                Request.write("PUT", pathOf(name), api.body(json -> {
                    json.writeStringProperty("user", name);
                    change.accept(json);
                })),
                UsersOperations::user);
    }

    private static String pathOf(String name) {
        return AuthArguments.pathOf(PATH, "user", name);
    }

    private static List<String> atLeastOne(String... roles) {
        if (roles.length == 0) {
            throw new IllegalArgumentException("roles must not be empty");
        }
        return checked(roles);
    }

    private static List<String> checked(String... roles) {
        List<String> checked = List.of(roles);
        for (String role : checked) {
            if (Utf8.length("role", role) == 0) {
                throw new IllegalArgumentException("role name must not be empty. Use a name such as \"reader\"");
            }
        }
        return checked;
    }

    /**
     * Parses a user. The "roles" field contains names in a write response and role objects in a read response. It is
     * null or missing if the user has no roles.
     */
    private static User user(JsonObject user) throws UnreadableResponseException {
        List<String> roles = user.has("roles") ? user.list("roles", UsersOperations::roleName) : List.of();
        return new User(user.text("user"), roles);
    }

    private static String roleName(Object role) throws UnreadableResponseException {
        return role instanceof String name
                ? name
                : JsonObject.objectIn("roles", role).text("role");
    }
}
