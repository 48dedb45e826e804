package dev.pinwheel.etcd.v2.auth;

import dev.pinwheel.etcd.auth.PermissionType;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * {@link RolesApi} with futures, which fail with the exceptions that the blocking methods throw.
 *
 * <p><b>etcd can lose concurrent changes to the same role</b>, even though every future succeeds. Wait for one change
 * to complete before you start the next.
 *
 * <p>Cancelling a future aborts its request, but etcd may have applied the change.
 */
public interface AsyncRolesApi {

    /** See {@link RolesApi#list}. */
    CompletableFuture<List<Role>> list();

    /** See {@link RolesApi#get}. */
    CompletableFuture<Role> get(String name);

    /** See {@link RolesApi#add}. */
    default CompletableFuture<Role> add(String name) {
        return add(name, Permissions.none());
    }

    /** See {@link RolesApi#add}. */
    CompletableFuture<Role> add(String name, Permissions permissions);

    /** See {@link RolesApi#remove}. */
    CompletableFuture<Void> remove(String name);

    /** See {@link RolesApi#grant}. */
    default CompletableFuture<Role> grant(String name, PermissionType type, String... patterns) {
        return grant(name, Permissions.of(type, patterns));
    }

    /** See {@link RolesApi#grant}. */
    CompletableFuture<Role> grant(String name, Permissions permissions);

    /** See {@link RolesApi#revoke}. */
    default CompletableFuture<Role> revoke(String name, PermissionType type, String... patterns) {
        return revoke(name, Permissions.of(type, patterns));
    }

    /** See {@link RolesApi#revoke}. */
    CompletableFuture<Role> revoke(String name, Permissions permissions);
}
