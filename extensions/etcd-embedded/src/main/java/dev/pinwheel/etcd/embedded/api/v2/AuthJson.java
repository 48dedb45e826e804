package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.v2.auth.Patterns;
import dev.pinwheel.etcd.embedded.api.v2.auth.Permissions;
import dev.pinwheel.etcd.embedded.api.v2.auth.Role;
import dev.pinwheel.etcd.embedded.api.v2.auth.User;
import dev.pinwheel.etcd.embedded.api.v2.auth.UserChange;
import java.util.List;
import java.util.Optional;

/** Reads and writes the JSON of users and roles. */
final class AuthJson {

    private AuthJson() {}

    /** A request to create a role, or to change its permissions. */
    record RoleChange(Role role, Optional<Permissions> grant, Optional<Permissions> revoke) {

        boolean changesPermissions() {
            return grant.stream().anyMatch(permissions -> !permissions.isEmpty())
                    || revoke.stream().anyMatch(permissions -> !permissions.isEmpty());
        }
    }

    static UserChange userChange(Json json) throws MalformedInputException {
        return new UserChange(
                json.field("user").text(),
                json.field("password").text(),
                json.field("roles").texts().orElse(List.of()),
                json.field("grant").texts().orElse(List.of()),
                json.field("revoke").texts().orElse(List.of()));
    }

    static RoleChange roleChange(Json json) throws MalformedInputException {
        Permissions permissions = permissions(json.field("permissions")).orElse(Permissions.NONE);
        return new RoleChange(
                new Role(json.field("role").text(), permissions),
                permissions(json.field("grant")),
                permissions(json.field("revoke")));
    }

    /** Returns the JSON for a user, listing its roles by name only. */
    static String ofUser(User user) {
        JsonWriter json =
                new JsonWriter().open('{').name("user").text(user.name()).name("roles");
        return write(user.roles(), json).close('}') + "\n";
    }

    static String ofRole(Role role) {
        return ofRoleChange(new RoleChange(role, Optional.empty(), Optional.empty()));
    }

    static String ofRoleChange(RoleChange change) {
        return write(change, new JsonWriter()) + "\n";
    }

    /** Writes a user with the full definitions of its roles. */
    static void write(User user, List<Role> roles, JsonWriter json) {
        json.open('{').name("user").text(user.name());
        if (!roles.isEmpty()) {
            json.name("roles").open('[');
            roles.forEach(role -> write(role, json));
            json.close(']');
        }
        json.close('}');
    }

    static void write(Role role, JsonWriter json) {
        write(new RoleChange(role, Optional.empty(), Optional.empty()), json);
    }

    private static JsonWriter write(RoleChange change, JsonWriter json) {
        json.open('{').name("role").text(change.role().name()).name("permissions");
        write(change.role().permissions(), json);
        change.grant().ifPresent(permissions -> write(permissions, json.name("grant")));
        change.revoke().ifPresent(permissions -> write(permissions, json.name("revoke")));
        return json.close('}');
    }

    private static void write(Permissions permissions, JsonWriter json) {
        json.open('{').name("kv").open('{').name("read");
        write(permissions.read().list(), json).name("write");
        write(permissions.write().list(), json).close('}').close('}');
    }

    private static JsonWriter write(Optional<List<String>> texts, JsonWriter json) {
        if (texts.isEmpty()) {
            return json.literal("null");
        }
        json.open('[');
        texts.get().forEach(json::text);
        return json.close(']');
    }

    private static Optional<Permissions> permissions(Json json) throws MalformedInputException {
        if (json instanceof Json.Null) {
            return Optional.empty();
        }
        Json lists = json.field("kv");
        return Optional.of(new Permissions(
                new Patterns(lists.field("read").texts()),
                new Patterns(lists.field("write").texts())));
    }
}
