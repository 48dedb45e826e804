package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.auth.AsyncRolesApi;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.auth.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for roles. */
record FutureRoles(Calls calls, RolesOperations operations) implements AsyncRolesApi {

    @Override
    public CompletableFuture<List<Role>> list() {
        return calls.observeFuture(V2Names.ROLES_LIST, operations.list());
    }

    @Override
    public CompletableFuture<Role> get(String name) {
        return calls.observeFuture(V2Names.ROLES_GET, operations.get(name));
    }

    @Override
    public CompletableFuture<Role> add(String name, Permissions permissions) {
        return calls.observeFuture(V2Names.ROLES_ADD, operations.add(name, permissions));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return calls.observeFuture(V2Names.ROLES_REMOVE, operations.remove(name));
    }

    @Override
    public CompletableFuture<Role> grant(String name, Permissions permissions) {
        return calls.observeFuture(V2Names.ROLES_GRANT, operations.grant(name, permissions));
    }

    @Override
    public CompletableFuture<Role> revoke(String name, Permissions permissions) {
        return calls.observeFuture(V2Names.ROLES_REVOKE, operations.revoke(name, permissions));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncRolesApi.class, calls);
    }
}
