package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.v3.admin.AuthOperations.change;
import static dev.pinwheel.etcd.internal.v3.admin.AuthOperations.names;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.AuthMessages;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;

/** The blocking API for roles. */
record BlockingRoles(Calls calls) implements Auth.Roles {

    @Override
    public List<String> list() {
        return GrpcCalls.observe(calls, names("RoleList", "list roles"));
    }

    @Override
    public Auth.Role get(String name) {
        return new Auth.Role(
                name,
                GrpcCalls.observe(
                        calls,
                        GrpcCalls.of(
                                V3Names.AUTH_ROLE_GET,
                                AuthMessages.texts(name),
                                CallKind.READ,
                                "get " + role(name),
                                AuthMessages::permissions)));
    }

    @Override
    public void add(String name) {
        GrpcCalls.observe(calls, change("RoleAdd", "add " + role(name), name));
    }

    @Override
    public void remove(String name) {
        GrpcCalls.observe(calls, change("RoleDelete", "remove " + role(name), name));
    }

    @Override
    public void grant(String name, PermissionType type, KeyRange keys) {
        GrpcCalls.observe(
                calls,
                change(
                        "RoleGrantPermission",
                        "grant " + type + " of " + keys + " to " + role(name),
                        AuthMessages.grant(name, type, keys)));
    }

    @Override
    public void revoke(String name, KeyRange keys) {
        GrpcCalls.observe(
                calls,
                change(
                        "RoleRevokePermission",
                        "revoke " + keys + " from " + role(name),
                        AuthMessages.revoke(name, keys)));
    }

    private static String role(String name) {
        return "role " + Arguments.name("role", name);
    }
}
