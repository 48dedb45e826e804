package dev.pinwheel.etcd.support.internal;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Keeps a private key out of error messages when a user passes the key itself instead of its file path (E9). */
public final class PemPaths {
    /**
     * The characters of Base64 text. Includes the backslash, which appears in escaped line breaks and where a Windows
     * path has replaced a slash.
     */
    private static final String BASE64 = "A-Za-z0-9+/=\\s\\\\";

    /**
     * Matches the Base64 encoding of PEM's leading dashes, or of the first bytes of a long, medium or short DER key.
     */
    private static final String KEY_START = "(LS0t|MII|MI[GH].(AgE|M)|M[C-H].CAQ)";

    /**
     * Matches a PEM boundary or a Base64 key. Many real paths contain only Base64 characters, so the text must also
     * start like a key or be unusually long. The minimum length is below the 64 characters of the shortest key, because
     * path normalization may remove slashes.
     */
    private static final Pattern KEY =
            Pattern.compile("-----(BEGIN|END)|" + KEY_START + "[" + BASE64 + "_-]{50}|[" + BASE64 + "]{200}");

    private PemPaths() {}

    /** Returns whether some part of the text looks like a key or a certificate, in PEM or Base64. */
    public static boolean mayContainKey(String text) {
        return KEY.matcher(text).find();
    }

    /**
     * Converts a string to a path without leaking a key into the exception. {@link Path#of} quotes its input when it
     * rejects it, as it does for line breaks on Windows.
     *
     * @throws IllegalArgumentException if the text is not a valid path
     */
    public static Path parse(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException invalid) {
            throw mayContainKey(text) ? notAPath() : invalid;
        }
    }

    /** Rejects a path that looks like a key, unless that file exists. */
    public static void requireNoKey(Path file) {
        if (mayContainKey(file.toString()) && !Files.exists(file)) {
            throw notAPath();
        }
    }

    private static IllegalArgumentException notAPath() {
        return new IllegalArgumentException("expected a file path but got the contents of a certificate or key."
                + " Write the contents to a file and pass its path");
    }
}
