package dev.pinwheel.etcd.embedded.api;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.UUID;

/** A salted password hash. A fast hash is good enough, because it only protects test data. */
public final class Password {
    // etcd uses bcrypt, which ignores everything after the first 72 bytes.
    private static final int SIGNIFICANT_BYTES = 72;

    /** Matches no input, so a user with this password cannot log in. */
    public static final Password NONE = new Password("", new byte[0]);

    private final String salt;
    private final byte[] digest;

    private Password(String salt, byte[] digest) {
        this.salt = salt;
        this.digest = digest;
    }

    public static Password of(String secret) {
        String salt = UUID.randomUUID().toString();
        return new Password(salt, digest(salt, secret));
    }

    public boolean is(String secret) {
        return MessageDigest.isEqual(digest, digest(salt, secret));
    }

    private static byte[] digest(String salt, String secret) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update(salt.getBytes(StandardCharsets.UTF_8));
            byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
            return sha.digest(Arrays.copyOf(bytes, Math.min(bytes.length, SIGNIFICANT_BYTES)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available", impossible);
        }
    }
}
