package dev.pinwheel.etcd.embedded.api.v2.auth;

/** A role's read and write permissions on keys. */
public record Permissions(Patterns read, Patterns write) {

    public static final Permissions NONE = new Permissions(Patterns.NOT_GIVEN, Patterns.NOT_GIVEN);

    public boolean isEmpty() {
        return read.isEmpty() && write.isEmpty();
    }

    Permissions grant(Permissions granted) throws AuthException {
        return new Permissions(read.grant(granted.read, "read"), write.grant(granted.write, "write"));
    }

    Permissions revoke(Permissions revoked) {
        return new Permissions(read.revoke(revoked.read), write.revoke(revoked.write));
    }
}
