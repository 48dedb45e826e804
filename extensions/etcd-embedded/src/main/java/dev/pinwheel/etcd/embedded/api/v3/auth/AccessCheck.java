package dev.pinwheel.etcd.embedded.api.v3.auth;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Interval;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks a caller's permissions and throws if they are insufficient. Allows everything while authentication is
 * disabled.
 *
 * @param sender the name from the token or client certificate, which might not match any user; empty if the request has
 *     neither
 */
public record AccessCheck(Accounts accounts, Optional<String> sender) {

    /** Returns whether key permissions apply: authentication is enabled and the caller lacks the root role. */
    public boolean isRestricted() {
        return accounts.isEnabled()
                && !sender.flatMap(accounts::find).map(User::isRoot).orElse(false);
    }

    /** Requires a token or a certificate. */
    public void requireIdentity() {
        if (accounts.isEnabled() && sender.isEmpty()) {
            throw EtcdError.USER_NAME_EMPTY.exception();
        }
    }

    public void requireRoot() {
        if (!accounts.isEnabled()) {
            return;
        }
        String name = sender.filter(user -> !user.isEmpty()).orElseThrow(EtcdError.USER_NAME_EMPTY::exception);
        User user = accounts.find(name).orElseThrow(EtcdError.PERMISSION_DENIED::exception);
        if (!user.isRoot()) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
    }

    /** Requires the caller to be the named user or to have the root role. */
    public void requireUser(String name) {
        if (!sender.equals(Optional.of(name))) {
            requireRoot();
        }
    }

    /** Requires a user with this role, or root. */
    public void requireRole(String role) {
        if (sender.flatMap(accounts::find)
                .filter(user -> user.roles().contains(role))
                .isEmpty()) {
            requireRoot();
        }
    }

    public void requireRead(Bytes key, Bytes rangeEnd) {
        require(Permission::reads, key, rangeEnd);
    }

    public void requireWrite(Bytes key, Bytes rangeEnd) {
        require(Permission::writes, key, rangeEnd);
    }

    private void require(Predicate<Permission> kind, Bytes key, Bytes rangeEnd) {
        if (!accounts.isEnabled()) {
            return;
        }
        String name = sender.orElseThrow(EtcdError.USER_NAME_EMPTY::exception);
        User user = accounts.find(name).orElseThrow(EtcdError.PERMISSION_DENIED::exception);
        List<Interval> permitted = accounts.permissions(user).stream()
                .filter(kind)
                .map(Permission::interval)
                .toList();
        if (!user.isRoot() && !Interval.of(key, rangeEnd).isCoveredBy(permitted)) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
    }
}
