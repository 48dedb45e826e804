package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.auth.AsyncUsersApi;
import dev.pinwheel.etcd.v2.auth.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for users. */
record FutureUsers(Calls calls, UsersOperations operations) implements AsyncUsersApi {

    @Override
    public CompletableFuture<List<User>> list() {
        return calls.observeFuture("users.list", operations.list());
    }

    @Override
    public CompletableFuture<User> get(String name) {
        return calls.observeFuture("users.get", operations.get(name));
    }

    @Override
    public CompletableFuture<User> add(String name, String password, String... roles) {
        return calls.observeFuture("users.add", "user " + name, on -> on.start(operations.add(name, password, roles)));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return calls.observeFuture("users.remove", operations.remove(name));
    }

    @Override
    public CompletableFuture<User> grant(String name, String... roles) {
        return calls.observeFuture("users.grant", operations.grant(name, roles));
    }

    @Override
    public CompletableFuture<User> revoke(String name, String... roles) {
        return calls.observeFuture("users.revoke", operations.revoke(name, roles));
    }

    @Override
    public CompletableFuture<User> changePassword(String name, String password) {
        return calls.observeFuture(
                "users.changePassword", "user " + name, on -> on.start(operations.changePassword(name, password)));
    }
}
