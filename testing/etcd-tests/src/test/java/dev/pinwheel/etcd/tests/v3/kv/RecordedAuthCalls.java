package dev.pinwheel.etcd.tests.v3.kv;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.tests.v3.kv.RecordedMessages.NotOfferedException;
import dev.pinwheel.etcd.v3.admin.Auth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Replays recorded {@code Auth} RPCs through the client API. */
record RecordedAuthCalls(Auth auth) {

    /** Makes the call, and returns its result as a list. The list is empty for calls that only change something. */
    List<?> send(String call, Map<String, Object> request) {
        return switch (call) {
            case "Auth/AuthStatus" -> List.of(auth.isEnabled());
            case "Auth/UserList" -> auth.users().list();
            case "Auth/UserGet" -> auth.users().get(text(request, "name")).roles();
            case "Auth/RoleList" -> auth.roles().list();
            case "Auth/RoleGet" -> auth.roles().get(text(request, "role")).permissions();
            default -> {
                change(call, request);
                yield List.of();
            }
        };
    }

    private void change(String call, Map<String, Object> request) {
        Auth.Users users = auth.users();
        Auth.Roles roles = auth.roles();
        String name = text(request, "name");
        String role = text(request, "role");
        switch (call) {
            case "Auth/AuthEnable" -> auth.enable();
            case "Auth/AuthDisable" -> auth.disable();
            case "Auth/UserAdd" -> {
                if (request.containsKey("options")) {
                    users.addWithoutPassword(name);
                } else {
                    String password = text(request, "password");
                    // The client API rejects an empty password.
                    users.add(name, password.isEmpty() ? "not empty" : password);
                }
            }
            case "Auth/UserDelete" -> users.remove(name);
            case "Auth/UserChangePassword" -> users.changePassword(name, text(request, "password"));
            case "Auth/UserGrantRole" -> users.grant(text(request, "user"), role);
            case "Auth/UserRevokeRole" -> users.revoke(name, role);
            case "Auth/RoleAdd" -> roles.add(name);
            case "Auth/RoleDelete" -> roles.remove(role);
            case "Auth/RoleGrantPermission" -> {
                Auth.Permission permission = permission(RecordedMessages.map(request.get("perm")));
                roles.grant(name, permission.type(), permission.keys());
            }
            case "Auth/RoleRevokePermission" -> roles.revoke(role, RecordedMessages.range(new TreeMap<>(request)));
            default -> throw new NotOfferedException(call);
        }
    }

    /** Converts a recorded response to the format that {@link #send} returns. */
    static List<?> expected(String call, Map<String, Object> response) {
        return switch (call) {
            case "Auth/AuthStatus" -> List.of(response.containsKey("enabled"));
            case "Auth/UserList" -> list(response, "users");
            case "Auth/UserGet", "Auth/RoleList" -> list(response, "roles");
            case "Auth/RoleGet" ->
                RecordedMessages.items(response, "perm").stream()
                        .map(RecordedAuthCalls::permission)
                        .toList();
            default -> List.of();
        };
    }

    private static List<?> list(Map<String, Object> response, String name) {
        return Optional.ofNullable((List<?>) response.get(name)).orElse(List.of());
    }

    private static Auth.Permission permission(Map<String, Object> fields) {
        PermissionType type = switch (fields.getOrDefault("permType", "READ").toString()) {
            case "READ" -> PermissionType.READ;
            case "WRITE" -> PermissionType.WRITE;
            default -> PermissionType.READ_WRITE;
        };
        return new Auth.Permission(type, RecordedMessages.range(new TreeMap<>(fields)));
    }

    private static String text(Map<String, Object> fields, String name) {
        return fields.getOrDefault(name, "").toString();
    }
}
