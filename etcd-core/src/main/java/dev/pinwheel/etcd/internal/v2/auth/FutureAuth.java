package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.v2.auth.AsyncAuthApi;
import dev.pinwheel.etcd.v2.auth.AsyncRolesApi;
import dev.pinwheel.etcd.v2.auth.AsyncUsersApi;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for authentication. Thread-safe. */
public record FutureAuth(Calls calls, AuthOperations operations) implements AsyncAuthApi {

    @Override
    public CompletableFuture<Boolean> isEnabled() {
        return calls.observeFuture(V2Names.AUTH_IS_ENABLED, operations.isEnabled());
    }

    @Override
    public CompletableFuture<Void> enable() {
        return calls.observeFuture(V2Names.AUTH_ENABLE, operations.enable());
    }

    @Override
    public CompletableFuture<Void> disable() {
        return calls.observeFuture(V2Names.AUTH_DISABLE, operations.disable());
    }

    @Override
    public AsyncUsersApi users() {
        return new FutureUsers(calls, new UsersOperations(operations.api()));
    }

    @Override
    public AsyncRolesApi roles() {
        return new FutureRoles(calls, new RolesOperations(operations.api()));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncAuthApi.class, calls);
    }
}
