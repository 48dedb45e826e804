package dev.pinwheel.etcd.embedded.api.v2.auth;

import dev.pinwheel.etcd.embedded.api.Password;
import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class Users {
    private final Map<String, User> byName =
            new TreeMap<>(Comparator.comparing((String name) -> Bytes.utf8(name).octets()));

    /** Returns the users sorted by name, omitting names that start with an underscore. */
    List<User> listed() {
        return byName.values().stream()
                .filter(user -> !user.name().startsWith("_"))
                .map(User::withRootRole)
                .toList();
    }

    boolean has(String name) {
        return byName.containsKey(name);
    }

    User existing(String name) throws AuthException {
        User user = byName.get(name);
        if (user == null) {
            throw new AuthException(404, "User " + name + " does not exist.");
        }
        return user.withRootRole();
    }

    /** Returns the user that the caller's password or certificate authenticates, if any. */
    Optional<User> authenticated(Caller caller) {
        return switch (caller) {
            case Caller.Certified(var commonName) -> Optional.ofNullable(byName.get(commonName));
            case Caller.Named(var name, var secret) ->
                Optional.ofNullable(byName.get(name))
                        .filter(user -> user.password().is(secret));
            case Caller.Guest _, Caller.Invalid _ -> Optional.empty();
        };
    }

    User add(UserChange change) throws AuthException {
        if (has(change.name())) {
            throw new AuthException(409, "User " + change.name() + " already exists.");
        }
        Optional<List<String>> given = Optional.of(change.roles()).filter(list -> !list.isEmpty());
        User user = new User(change.name(), Password.of(change.password()), given).withRootRole();
        byName.put(user.name(), user);
        return user;
    }

    User change(UserChange change) throws AuthException {
        User old = existing(change.name());
        User changed = old.changedBy(change);
        if (changed.equals(old)) {
            throw new AuthException(400, "User not updated. Use grant/revoke/password to update the user.");
        }
        byName.put(changed.name(), changed);
        return changed;
    }

    void remove(String name) throws AuthException {
        if (!has(name)) {
            throw new AuthException(404, "User " + name + " does not exist");
        }
        byName.remove(name);
    }
}
