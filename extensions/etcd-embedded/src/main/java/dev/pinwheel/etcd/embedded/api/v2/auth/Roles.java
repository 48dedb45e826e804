package dev.pinwheel.etcd.embedded.api.v2.auth;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** All roles: root, and those that clients have created. */
final class Roles {
    private final Map<String, Role> byName =
            new TreeMap<>(Comparator.comparing((String name) -> Bytes.utf8(name).octets()));

    /** Returns the roles sorted by name, omitting names that start with an underscore. */
    List<Role> listed() {
        Map<String, Role> all = new TreeMap<>(byName);
        all.put(Role.ROOT_NAME, Role.ROOT);
        return all.values().stream()
                .filter(role -> !role.name().startsWith("_"))
                .toList();
    }

    Optional<Role> find(String name) {
        return name.equals(Role.ROOT_NAME) ? Optional.of(Role.ROOT) : Optional.ofNullable(byName.get(name));
    }

    Role existing(String name) throws AuthException {
        return find(name).orElseThrow(() -> new AuthException(404, "Role " + name + " does not exist."));
    }

    void add(Role role) throws AuthException {
        if (byName.containsKey(role.name())) {
            throw new AuthException(409, "Role " + role.name() + " already exists.");
        }
        byName.put(role.name(), role);
    }

    Role change(String name, Optional<Permissions> grant, Optional<Permissions> revoke) throws AuthException {
        Role old = existing(name);
        Permissions permissions = old.permissions();
        if (grant.isPresent()) {
            permissions = permissions.grant(grant.get());
        }
        if (revoke.isPresent()) {
            permissions = permissions.revoke(revoke.get());
        }
        Role changed = new Role(name, permissions);
        if (changed.equals(old)) {
            throw new AuthException(400, "Role not updated. Use grant/revoke to update the role.");
        }
        byName.put(name, changed);
        return changed;
    }

    void remove(String name) throws AuthException {
        if (!byName.containsKey(name)) {
            throw new AuthException(404, "Role " + name + " doesn't exist.");
        }
        byName.remove(name);
    }
}
