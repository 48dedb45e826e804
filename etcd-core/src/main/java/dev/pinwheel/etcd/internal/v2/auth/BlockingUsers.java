package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.auth.User;
import dev.pinwheel.etcd.v2.auth.UsersApi;
import java.util.List;

/** The blocking API for users. */
record BlockingUsers(Calls calls, UsersOperations operations) implements UsersApi {

    @Override
    public List<User> list() {
        return calls.observe(V2Names.USERS_LIST, operations.list());
    }

    @Override
    public User get(String name) {
        return calls.observe(V2Names.USERS_GET, operations.get(name));
    }

    @Override
    public User add(String name, String password, String... roles) {
        return calls.observe(V2Names.USERS_ADD, "user " + name, on -> on.await(operations.add(name, password, roles)));
    }

    @Override
    public void remove(String name) {
        calls.observe(V2Names.USERS_REMOVE, operations.remove(name));
    }

    @Override
    public User grant(String name, String... roles) {
        return calls.observe(V2Names.USERS_GRANT, operations.grant(name, roles));
    }

    @Override
    public User revoke(String name, String... roles) {
        return calls.observe(V2Names.USERS_REVOKE, operations.revoke(name, roles));
    }

    @Override
    public User changePassword(String name, String password) {
        return calls.observe(
                V2Names.USERS_CHANGE_PASSWORD,
                "user " + name,
                on -> on.await(operations.changePassword(name, password)));
    }

    @Override
    public String toString() {
        return ViewText.of(UsersApi.class, calls);
    }
}
