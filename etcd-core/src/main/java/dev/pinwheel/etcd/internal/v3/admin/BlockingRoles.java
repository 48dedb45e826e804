package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.v3.admin.AdminCalls.change;
import static dev.pinwheel.etcd.internal.v3.admin.AdminCalls.read;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.newName;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.role;
import static dev.pinwheel.etcd.internal.v3.wire.AuthMessages.texts;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.AuthMessages;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;
import java.util.Optional;

/** The blocking API for roles. */
record BlockingRoles(Calls calls) implements Auth.Roles {
    private static final String GRANT = "Auth/RoleGrantPermission";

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
        ApiCall<byte[]> grant = GrpcCalls.of(
                GRANT, AuthMessages.grant(name, type, keys), CallKind.WRITE, subject, response -> response);
        calls.observeAction(GRANT, grant.request(), on -> {
            Calls withinDeadline = on.withSharedDeadline();
            if (type != PermissionType.READ_WRITE) {
                requireReplaceable(name, new Auth.Permission(type, keys), subject, withinDeadline);
            }
            withinDeadline.await(grant);
        });
    }

    /**
     * Rejects a grant that would leave other access to its keys in place (C14). Of the permissions with the same start
     * key, etcd replaces only the first. For any other, it adds the new type beside the old one.
     */
    private static void requireReplaceable(String name, Auth.Permission granted, String subject, Calls calls) {
        List<Auth.Permission> withSameStart = calls.await(GrpcCalls.of(
                V3Names.AUTH_ROLE_GET,
                texts(name),
                CallKind.READ,
                subject,
                message -> AuthMessages.permissionsFrom(granted.keys().start(), message)));
        Optional<Auth.Permission> kept = withSameStart.stream()
                .skip(1)
                .filter(held -> held.keys().equals(granted.keys()) && held.type() != granted.type())
                .findFirst();
        if (kept.isPresent()) {
            // Not ALREADY_EXISTS, which programs that set up roles commonly ignore.
            throw new RefusedException(
                    RefusedException.Reason.OTHER,
                    "cannot " + subject + ": etcd would keep the role's "
                            + kept.get().type()
                            + " permission on these keys, because another of its ranges has the same start."
                            + " Revoke the permission first");
        }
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
