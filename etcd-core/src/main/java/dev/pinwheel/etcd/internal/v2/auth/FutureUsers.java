package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallSequence;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v2.auth.AsyncUsersApi;
import dev.pinwheel.etcd.v2.auth.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous API for users. */
record FutureUsers(Calls calls, UsersOperations operations) implements AsyncUsersApi {

    @Override
    public CompletableFuture<List<User>> list() {
        return calls.start(operations.list());
    }

    @Override
    public CompletableFuture<User> get(String name) {
        return calls.start(operations.get(name));
    }

    @Override
    public CompletableFuture<User> add(String name, String password, String... roles) {
        ApiCall<User> add = operations.add(name, password, roles);
        return roles.length > 0 ? calls.start(add) : inTurn(operations.requireMissing(name), add);
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return calls.start(operations.remove(name));
    }

    @Override
    public CompletableFuture<User> grant(String name, String... roles) {
        return calls.start(operations.grant(name, roles));
    }

    @Override
    public CompletableFuture<User> revoke(String name, String... roles) {
        return calls.start(operations.revoke(name, roles));
    }

    @Override
    public CompletableFuture<User> changePassword(String name, String password) {
        ApiCall<User> change = operations.changePassword(name, password);
        return inTurn(operations.requirePresent(name), change);
    }

    private CompletableFuture<User> inTurn(ApiCall<Boolean> look, ApiCall<User> change) {
        Calls together = calls.asOne();
        return CallSequence.of(sequence -> sequence.step(
                together.start(look), asExpected -> sequence.step(together.start(change), sequence::end)));
    }
}
