package dev.pinwheel.etcd.embedded.api.v3.auth;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A named set of permissions.
 *
 * @param permissions sorted by key
 */
record Role(String name, List<Permission> permissions) {
    static final String ROOT = "root";

    /** Returns a copy with the permission added, replacing any existing permission for the same range. */
    Role with(Permission permission) {
        List<Permission> changed = new ArrayList<>(permissions);
        changed.replaceAll(old -> old.hasRange(permission.key(), permission.rangeEnd()) ? permission : old);
        if (changed.contains(permission)) {
            return new Role(name, List.copyOf(changed));
        }
        return new Role(
                name,
                Stream.concat(permissions.stream(), Stream.of(permission))
                        .sorted(Comparator.comparing(one -> one.key().octets()))
                        .toList());
    }

    /** Returns the role without the permission for a range. */
    Role without(Bytes key, Bytes rangeEnd) {
        return new Role(
                name,
                permissions.stream().filter(one -> !one.hasRange(key, rangeEnd)).toList());
    }
}
