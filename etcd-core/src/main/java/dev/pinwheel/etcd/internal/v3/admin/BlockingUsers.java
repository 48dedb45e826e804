package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.v3.admin.AdminCalls.change;
import static dev.pinwheel.etcd.internal.v3.admin.AdminCalls.read;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.newName;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.role;
import static dev.pinwheel.etcd.internal.v3.admin.Arguments.user;
import static dev.pinwheel.etcd.internal.v3.wire.AuthMessages.texts;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.wire.AuthMessages;
import dev.pinwheel.etcd.v3.admin.Auth;
import java.util.List;

/** The blocking API for users. */
record BlockingUsers(Calls calls) implements Auth.Users {
    private static final String ADD = "Auth/UserAdd";

    @Override
    public List<String> list() {
        return read(calls, "Auth/UserList", "list users", texts(), AuthMessages::names);
    }

    @Override
    public Auth.User get(String name) {
        return new Auth.User(name, read(calls, "Auth/UserGet", "get " + user(name), texts(name), AuthMessages::names));
    }

    @Override
    public void add(String name, String password) {
        setPassword(ADD, "add " + user(name), texts(newName(name), Arguments.password(password)));
    }

    @Override
    public void addWithoutPassword(String name) {
        change(calls, ADD, "add " + user(name), AuthMessages.userWithoutPassword(newName(name)));
    }

    @Override
    public void remove(String name) {
        change(calls, "Auth/UserDelete", "remove " + user(name), texts(name));
    }

    @Override
    public void grant(String name, String role) {
        change(calls, "Auth/UserGrantRole", "grant " + role(role) + " to " + user(name), texts(name, role));
    }

    @Override
    public void revoke(String name, String role) {
        change(calls, "Auth/UserRevokeRole", "revoke " + role(role) + " from " + user(name), texts(name, role));
    }

    @Override
    public void changePassword(String name, String password) {
        String subject = "change the password of " + user(name);
        setPassword("Auth/UserChangePassword", subject, texts(name, Arguments.password(password)));
    }

    private void setPassword(String method, String subject, byte[] message) {
        ApiCall<Boolean> write = GrpcCalls.of(method, message, CallKind.WRITE, subject, _ -> true);
        calls.observe(method, write.request(), on -> UpgradeGuard.setPassword(on.withSharedDeadline(), write));
    }

    @Override
    public String toString() {
        return ViewText.of(Auth.Users.class, calls);
    }
}
