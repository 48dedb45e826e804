package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.auth.Role;
import dev.pinwheel.etcd.v2.auth.RolesApi;
import java.util.List;

/** The blocking API for roles. */
record BlockingRoles(Calls calls, RolesOperations operations) implements RolesApi {

    @Override
    public List<Role> list() {
        return calls.observe(V2Names.ROLES_LIST, operations.list());
    }

    @Override
    public Role get(String name) {
        return calls.observe(V2Names.ROLES_GET, operations.get(name));
    }

    @Override
    public Role add(String name, Permissions permissions) {
        return calls.observe(V2Names.ROLES_ADD, operations.add(name, permissions));
    }

    @Override
    public void remove(String name) {
        calls.observe(V2Names.ROLES_REMOVE, operations.remove(name));
    }

    @Override
    public Role grant(String name, Permissions permissions) {
        return calls.observe(V2Names.ROLES_GRANT, operations.grant(name, permissions));
    }

    @Override
    public Role revoke(String name, Permissions permissions) {
        return calls.observe(V2Names.ROLES_REVOKE, operations.revoke(name, permissions));
    }

    @Override
    public String toString() {
        return ViewText.of(RolesApi.class, calls);
    }
}
