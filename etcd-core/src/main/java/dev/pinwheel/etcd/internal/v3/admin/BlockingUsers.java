package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.v3.admin.AuthOperations.change;
import static dev.pinwheel.etcd.internal.v3.admin.AuthOperations.names;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.wire.AuthMessages;
import dev.pinwheel.etcd.v3.admin.Auth;
import java.util.List;

/** The blocking API for users. */
record BlockingUsers(Calls calls) implements Auth.Users {
    private static final String ADD = "UserAdd";

    @Override
    public List<String> list() {
        return GrpcCalls.observe(calls, names("UserList", "list users"));
    }

    @Override
    public Auth.User get(String name) {
        return new Auth.User(name, GrpcCalls.observe(calls, names("UserGet", "get " + user(name), name)));
    }

    @Override
    public void add(String name, String password) {
        GrpcCalls.observe(calls, change(ADD, "add " + user(name), name, Arguments.password(password)));
    }

    @Override
    public void addWithoutPassword(String name) {
        GrpcCalls.observe(calls, change(ADD, "add " + user(name), AuthMessages.userWithoutPassword(name)));
    }

    @Override
    public void remove(String name) {
        GrpcCalls.observe(calls, change("UserDelete", "remove " + user(name), name));
    }

    @Override
    public void grant(String name, String role) {
        GrpcCalls.observe(calls, change("UserGrantRole", "grant " + role(role) + " to " + user(name), name, role));
    }

    @Override
    public void revoke(String name, String role) {
        GrpcCalls.observe(calls, change("UserRevokeRole", "revoke " + role(role) + " from " + user(name), name, role));
    }

    @Override
    public void changePassword(String name, String password) {
        GrpcCalls.observe(
                calls,
                change(
                        "UserChangePassword",
                        "change the password of " + user(name),
                        name,
                        Arguments.password(password)));
    }

    private static String user(String name) {
        return "user " + Arguments.name("user", name);
    }

    private static String role(String name) {
        return "role " + Arguments.name("role", name);
    }
}
