package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.internal.v2.json.JsonObject;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.auth.Role;
import java.util.List;

/** Builds the requests of the roles API and parses their responses. Does no I/O. */
record RolesOperations(JsonApi api) {
    private static final String PATH = "/v2/auth/roles";

    ApiCall<List<Role>> list() {
        return api.operation(Request.read(PATH), answer -> answer.objects("roles", RolesOperations::role));
    }

    ApiCall<Role> get(String name) {
        return api.operation(Request.read(pathOf(name)), RolesOperations::role);
    }

    ApiCall<Role> add(String name, Permissions permissions) {
        return put(name, "permissions", permissions);
    }

    ApiCall<Void> remove(String name) {
        return api.operation(Request.write("DELETE", pathOf(name), null));
    }

    ApiCall<Role> grant(String name, Permissions permissions) {
        return put(name, "grant", atLeastOne(permissions));
    }

    ApiCall<Role> revoke(String name, Permissions permissions) {
        return put(name, "revoke", atLeastOne(permissions));
    }

    private ApiCall<Role> put(String name, String field, Permissions permissions) {
        permissions.read().forEach(AuthArguments::requirePattern);
        permissions.write().forEach(AuthArguments::requirePattern);
        return api.operation(
                Request.write("PUT", pathOf(name), api.body(json -> {
                    json.writeStringProperty("role", name);
                    json.writeObjectPropertyStart(field);
                    json.writeObjectPropertyStart("kv");
                    JsonApi.writeTexts(json, "read", permissions.read());
                    JsonApi.writeTexts(json, "write", permissions.write());
                    json.writeEndObject();
                    json.writeEndObject();
                })),
                RolesOperations::role);
    }

    /** Rejects an empty grant or revocation, which etcd would treat as a request to create the role. */
    private static Permissions atLeastOne(Permissions permissions) {
        if (permissions.read().isEmpty() && permissions.write().isEmpty()) {
            throw new IllegalArgumentException("permissions must contain at least one pattern, such as \"/app/*\"");
        }
        return permissions;
    }

    private static String pathOf(String name) {
        return AuthArguments.pathOf(PATH, "role", name);
    }

    private static Role role(JsonObject role) throws UnreadableResponseException {
        JsonObject keys = role.object("permissions").object("kv");
        return new Role(role.text("role"), new Permissions(keys.texts("read"), keys.texts("write")));
    }
}
