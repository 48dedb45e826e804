package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.auth.RolesApi;
import dev.pinwheel.etcd.v2.auth.UsersApi;

/** The blocking API for authentication. Thread-safe. */
public record BlockingAuth(Calls calls, AuthOperations operations) implements AuthApi {

    @Override
    public boolean isEnabled() {
        return calls.observe(V2Names.AUTH_IS_ENABLED, operations.isEnabled());
    }

    @Override
    public void enable() {
        calls.observe(V2Names.AUTH_ENABLE, operations.enable());
    }

    @Override
    public void disable() {
        calls.observe(V2Names.AUTH_DISABLE, operations.disable());
    }

    @Override
    public UsersApi users() {
        return new BlockingUsers(calls, new UsersOperations(operations.api()));
    }

    @Override
    public RolesApi roles() {
        return new BlockingRoles(calls, new RolesOperations(operations.api()));
    }

    @Override
    public String toString() {
        return ViewText.of(AuthApi.class, calls);
    }
}
