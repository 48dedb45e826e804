package dev.pinwheel.etcd.v2.auth;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * {@link UsersApi} with futures, which fail with the exceptions that the blocking methods throw.
 *
 * <p><b>etcd can lose concurrent changes to the same user</b>, even though every future succeeds. Wait for one change
 * to complete before you start the next.
 *
 * <p>Cancelling a future aborts its request, but etcd may have applied the change.
 */
public interface AsyncUsersApi {

    /** See {@link UsersApi#list}. */
    CompletableFuture<List<User>> list();

    /** See {@link UsersApi#get}. */
    CompletableFuture<User> get(String name);

    /** See {@link UsersApi#add}. */
    CompletableFuture<User> add(String name, String password, String... roles);

    /** See {@link UsersApi#remove}. */
    CompletableFuture<Void> remove(String name);

    /** See {@link UsersApi#grant}. */
    CompletableFuture<User> grant(String name, String... roles);

    /** See {@link UsersApi#revoke}. */
    CompletableFuture<User> revoke(String name, String... roles);

    /** See {@link UsersApi#changePassword}. */
    CompletableFuture<User> changePassword(String name, String password);
}
