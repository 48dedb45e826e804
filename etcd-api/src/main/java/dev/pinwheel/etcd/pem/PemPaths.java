package dev.pinwheel.etcd.pem;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Keeps a private key out of messages, if a user has given the key in place of the path of its file (E9). */
public final class PemPaths {
    /** The backslash stands for an escaped line end, and for a slash that Windows has replaced. */
    private static final String BASE64 = "A-Za-z0-9+/=\\s\\\\";

    /** In Base64: the dashes of PEM, and the first bytes of a long, a medium and a short key in DER. */
    private static final String KEY_START = "(LS0t|MII|MI[GH].(AgE|M)|M[C-H].CAQ)";

    /**
     * Many paths consist of the characters of Base64, so a text must also start like a key, or be longer than such
     * paths are. The shortest key has 64 characters, and a path may drop some of its slashes.
     */
    private static final Pattern KEY =
            Pattern.compile("-----(BEGIN|END)|" + KEY_START + "[" + BASE64 + "_-]{50}|[" + BASE64 + "]{200}");

    private PemPaths() {}

    /** Returns whether some part of the text looks like a key or a certificate, in PEM or Base64. */
    public static boolean mayContainKey(String text) {
        return KEY.matcher(text).find();
    }

    /**
     * Converts a text to a path. Unlike {@link Path#of}, which refuses line ends on Windows, it never quotes a key.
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

    /** Refuses a path that looks like a key, unless there is such a file. */
    static void requireNoKey(Path file) {
        if (mayContainKey(file.toString()) && !Files.exists(file)) {
            throw notAPath();
        }
    }

    private static IllegalArgumentException notAPath() {
        return new IllegalArgumentException(
                "a certificate or key was given in place of a path; write it to a file, and give the path of that file");
    }
}
