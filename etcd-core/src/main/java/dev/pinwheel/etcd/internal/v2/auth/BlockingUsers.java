package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.auth.User;
import dev.pinwheel.etcd.v2.auth.UsersApi;
import java.util.List;

/** The blocking API for users. */
record BlockingUsers(Calls calls, UsersOperations operations) implements UsersApi {

    @Override
    public List<User> list() {
        return calls.observe("users.list", operations.list());
    }

    @Override
    public User get(String name) {
        return calls.observe("users.get", operations.get(name));
    }

    @Override
    public User add(String name, String password, String... roles) {
        return calls.observe("users.add", "user " + name, on -> on.await(operations.add(name, password, roles)));
    }

    @Override
    public void remove(String name) {
        calls.observe("users.remove", operations.remove(name));
    }

    @Override
    public User grant(String name, String... roles) {
        return calls.observe("users.grant", operations.grant(name, roles));
    }

    @Override
    public User revoke(String name, String... roles) {
        return calls.observe("users.revoke", operations.revoke(name, roles));
    }

    @Override
    public User changePassword(String name, String password) {
        return calls.observe(
                "users.changePassword", "user " + name, on -> on.await(operations.changePassword(name, password)));
    }
}
