package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v2.auth.Password;
import dev.pinwheel.etcd.embedded.api.v3.auth.AccessCheck;
import dev.pinwheel.etcd.embedded.api.v3.auth.Accounts;
import dev.pinwheel.etcd.embedded.api.v3.auth.Permission;
import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.state.v2.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoReader;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Logs users in, and manages users and roles. */
final class AuthService {
    private final V3Member member;
    private final Accounts accounts;
    private final SharedChanges changes;

    AuthService(V3Member member, SharedChanges changes) {
        this.member = member;
        this.accounts = member.cluster().accounts();
        this.changes = changes;
    }

    /** A change of the accounts by a request whose first two fields are texts. */
    private interface Change {
        void apply(String first, String second);
    }

    void addTo(Methods methods) {
        methods.service("etcdserverpb.Auth")
                .unary("AuthEnable", change((first, second) -> accounts.enable()))
                .unary("AuthDisable", change((first, second) -> accounts.disable()))
                .unarySince(EtcdVersion.V3_5, "AuthStatus", this::status)
                .unary("Authenticate", this::authenticate)
                .unary("UserAdd", this::addUser)
                .unary("UserGet", this::user)
                .unary("UserList", (call, request) -> list(call, accounts::users))
                .unary("UserDelete", change((name, second) -> accounts.removeUser(name)))
                .unary("UserChangePassword", change(this::changePassword))
                .unary("UserGrantRole", change(accounts::grantRole))
                .unary("UserRevokeRole", change(accounts::revokeRole))
                .unary("RoleAdd", change((name, second) -> accounts.addRole(name)))
                .unary("RoleGet", this::role)
                .unary("RoleList", (call, request) -> list(call, accounts::roles))
                .unary("RoleDelete", change((name, second) -> accounts.removeRole(name)))
                .unary("RoleGrantPermission", this::grantPermission)
                .unary("RoleRevokePermission", this::revokePermission);
    }

    private Methods.Unary change(Change change) {
        return (call, request) -> {
            String[] texts = texts(request);
            return change(call, () -> change.apply(texts[1], texts[2]));
        };
    }

    private CompletableFuture<Content> change(Call call, Runnable change) {
        call.access().requireRoot();
        return changes.apply(call, () -> {
            change.run();
            return response -> response.message(1, member.header());
        });
    }

    private CompletableFuture<Content> status(Call call, ProtoReader request) {
        AccessCheck access = call.access();
        if (!member.isAtLeast(EtcdVersion.V3_7)) {
            access.requireRoot();
        }
        return changes.read(
                call,
                () -> response -> response.message(1, member.header())
                        .flag(2, accounts.isEnabled())
                        .number(3, accounts.revision()));
    }

    private CompletableFuture<Content> authenticate(Call call, ProtoReader request) {
        String[] texts = texts(request);
        if (!member.isAtLeast(EtcdVersion.V3_5)) {
            AccessCheck unused = call.access(); // Refuses an invalid token, as old versions do.
        }
        return changes.read(call, () -> {
            String token =
                    accounts.logIn(texts[1], texts[2], member.cluster().clock().instant());
            return response -> response.message(1, member.header()).text(2, token);
        });
    }

    private CompletableFuture<Content> addUser(Call call, ProtoReader request) {
        String name = "";
        String password = "";
        boolean hasPassword = true;
        while (request.next()) {
            switch (request.field()) {
                case 1 -> name = request.text();
                case 2 -> password = request.text();
                case 3 -> hasPassword = !hasFlag(request.message());
                default -> {}
            }
        }
        String newName = name;
        Optional<String> newPassword = hasPassword ? Optional.of(password) : Optional.empty();
        return change(call, () -> accounts.addUser(newName, newPassword));
    }

    /** From 3.5 on, an empty password is none. */
    private void changePassword(String user, String password) {
        boolean isNone = password.isEmpty() && member.isAtLeast(EtcdVersion.V3_5);
        accounts.changePassword(user, isNone ? Password.NONE : Password.of(password));
    }

    private CompletableFuture<Content> user(Call call, ProtoReader request) {
        String name = texts(request)[1];
        call.access().requireUser(name);
        return changes.read(call, () -> list(accounts.rolesOf(name)));
    }

    private CompletableFuture<Content> role(Call call, ProtoReader request) {
        String name = texts(request)[1];
        call.access().requireRole(name);
        return changes.read(call, () -> {
            List<Permission> permissions = member.isAtLeast(EtcdVersion.V3_6)
                    ? accounts.shownPermissionsOf(name)
                    : accounts.permissionsOf(name);
            return response -> {
                response.message(1, member.header());
                permissions.forEach(one -> response.message(2, permission -> write(permission, one)));
            };
        });
    }

    private CompletableFuture<Content> list(Call call, Supplier<List<String>> names) {
        call.access().requireRoot();
        return changes.read(call, () -> list(names.get()));
    }

    private Content list(List<String> names) {
        return response -> {
            response.message(1, member.header());
            names.forEach(name -> response.item(2, name));
        };
    }

    private CompletableFuture<Content> grantPermission(Call call, ProtoReader request) {
        String role = "";
        Optional<Permission> permission = Optional.empty();
        while (request.next()) {
            switch (request.field()) {
                case 1 -> role = request.text();
                case 2 -> permission = Optional.of(permission(request.message()));
                default -> {}
            }
        }
        String roleName = role;
        Optional<Permission> given = permission;
        return change(call, () -> {
            Permission granted = given.orElseThrow(EtcdError.PERMISSION_NOT_GIVEN::exception);
            if (!granted.isValid() && member.isAtLeast(EtcdVersion.V3_5)) {
                throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
            }
            accounts.grantPermission(roleName, granted);
        });
    }

    private CompletableFuture<Content> revokePermission(Call call, ProtoReader request) {
        String role = "";
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        while (request.next()) {
            switch (request.field()) {
                case 1 -> role = request.text();
                case 2 -> key = request.bytes();
                case 3 -> rangeEnd = request.bytes();
                default -> {}
            }
        }
        Permission revoked = new Permission(0, key, rangeEnd);
        String roleName = role;
        return change(call, () -> accounts.revokePermission(roleName, revoked.key(), revoked.rangeEnd()));
    }

    private static Permission permission(ProtoReader message) {
        int type = 0;
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> type = message.choice();
                case 2 -> key = message.bytes();
                case 3 -> rangeEnd = message.bytes();
                default -> {}
            }
        }
        return new Permission(type, key, rangeEnd);
    }

    private static void write(ProtoWriter message, Permission permission) {
        message.number(1, permission.type()).bytes(2, permission.key()).bytes(3, permission.rangeEnd());
    }

    private static boolean hasFlag(ProtoReader message) {
        boolean flag = false;
        while (message.next()) {
            if (message.field() == 1) {
                flag = message.flag();
            }
        }
        return flag;
    }

    /** Returns the values of the fields 1 and 2. */
    private static String[] texts(ProtoReader message) {
        String[] values = {"", "", ""};
        while (message.next()) {
            if (message.field() < values.length) {
                values[message.field()] = message.text();
            }
        }
        return values;
    }
}
