package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.v3.admin.AdminCalls.change;
import static dev.pinwheel.etcd.internal.v3.admin.AdminCalls.read;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.newName;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.role;
import static dev.pinwheel.etcd.internal.v3.wire.AuthMessages.texts;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.AuthMessages;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;

/** The blocking API for roles. */
record BlockingRoles(Calls calls) implements Auth.Roles {

    @Override
    public List<String> list() {
        return read(calls, "Auth/RoleList", "list roles", texts(), AuthMessages::names);
    }

    @Override
    public Auth.Role get(String name) {
        return new Auth.Role(
                name, read(calls, V3Names.AUTH_ROLE_GET, "get " + role(name), texts(name), AuthMessages::permissions));
    }

    @Override
    public void add(String name) {
        change(calls, "Auth/RoleAdd", "add " + role(name), texts(newName(name)));
    }

    @Override
    public void remove(String name) {
        change(calls, "Auth/RoleDelete", "remove " + role(name), texts(name));
    }

    @Override
    public void grant(String name, PermissionType type, KeyRange keys) {
        String subject = "grant " + type + " on " + keys + " to " + role(name);
        change(calls, "Auth/RoleGrantPermission", subject, AuthMessages.grant(name, type, keys));
    }

    @Override
    public void revoke(String name, KeyRange keys) {
        String subject = "revoke " + keys + " from " + role(name);
        change(calls, "Auth/RoleRevokePermission", subject, AuthMessages.revoke(name, keys));
    }

    @Override
    public String toString() {
        return ViewText.of(Auth.Roles.class, calls);
    }
}
