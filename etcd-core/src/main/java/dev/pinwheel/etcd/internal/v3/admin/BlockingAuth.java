package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v3.admin.Auth;
import java.util.Optional;

/** The blocking API for authentication. */
public record BlockingAuth(Calls calls) implements Auth {

    @Override
    public boolean isEnabled() {
        return calls.observe(V3Names.AUTH_STATUS, "ask whether authentication is enabled", on -> isEnabled(on.asOne()));
    }

    private static boolean isEnabled(Calls together) {
        try {
            Optional<Boolean> status = together.await(AuthOperations.status());
            return status.isPresent() ? status.get() : together.await(AuthOperations.loginWithoutName());
        } catch (RefusedException refused) {
            // Without authentication, etcd asks for no login and no permission.
            return switch (refused.reason()) {
                case PERMISSION_DENIED, WRONG_PASSWORD -> true;
                default -> throw refused;
            };
        }
    }

    @Override
    public void enable() {
        GrpcCalls.observe(calls, AuthOperations.change("AuthEnable", "enable authentication"));
    }

    @Override
    public void disable() {
        GrpcCalls.observe(calls, AuthOperations.change("AuthDisable", "disable authentication"));
    }

    @Override
    public Users users() {
        return new BlockingUsers(calls);
    }

    @Override
    public Roles roles() {
        return new BlockingRoles(calls);
    }
}
