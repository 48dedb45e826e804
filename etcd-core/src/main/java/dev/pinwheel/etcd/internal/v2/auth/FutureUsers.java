package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.auth.AsyncUsersApi;
import dev.pinwheel.etcd.v2.auth.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for users. */
record FutureUsers(Calls calls, UsersOperations operations) implements AsyncUsersApi {

    @Override
    public CompletableFuture<List<User>> list() {
        return calls.observeFuture(V2Names.USERS_LIST, operations.list());
    }

    @Override
    public CompletableFuture<User> get(String name) {
        return calls.observeFuture(V2Names.USERS_GET, operations.get(name));
    }

    @Override
    public CompletableFuture<User> add(String name, String password, String... roles) {
        return calls.observeFuture(
                V2Names.USERS_ADD, "user " + name, on -> on.start(operations.add(name, password, roles)));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return calls.observeFuture(V2Names.USERS_REMOVE, operations.remove(name));
    }

    @Override
    public CompletableFuture<User> grant(String name, String... roles) {
        return calls.observeFuture(V2Names.USERS_GRANT, operations.grant(name, roles));
    }

    @Override
    public CompletableFuture<User> revoke(String name, String... roles) {
        return calls.observeFuture(V2Names.USERS_REVOKE, operations.revoke(name, roles));
    }

    @Override
    public CompletableFuture<User> changePassword(String name, String password) {
        return calls.observeFuture(
                V2Names.USERS_CHANGE_PASSWORD,
                "user " + name,
                on -> on.start(operations.changePassword(name, password)));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncUsersApi.class, calls);
    }
}
