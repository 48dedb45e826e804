package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.auth.AsyncRolesApi;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.auth.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for roles. */
record FutureRoles(Calls calls, RolesOperations operations) implements AsyncRolesApi {

    @Override
    public CompletableFuture<List<Role>> list() {
        return calls.observeFuture("roles.list", operations.list());
    }

    @Override
    public CompletableFuture<Role> get(String name) {
        return calls.observeFuture("roles.get", operations.get(name));
    }

    @Override
    public CompletableFuture<Role> add(String name, Permissions permissions) {
        return calls.observeFuture("roles.add", operations.add(name, permissions));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return calls.observeFuture("roles.remove", operations.remove(name));
    }

    @Override
    public CompletableFuture<Role> grant(String name, Permissions permissions) {
        return calls.observeFuture("roles.grant", operations.grant(name, permissions));
    }

    @Override
    public CompletableFuture<Role> revoke(String name, Permissions permissions) {
        return calls.observeFuture("roles.revoke", operations.revoke(name, permissions));
    }
}
