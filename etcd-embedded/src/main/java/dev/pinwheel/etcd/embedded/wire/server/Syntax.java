package dev.pinwheel.etcd.embedded.wire.server;

import java.util.regex.Pattern;

/** The valid characters of a request head (RFC 9110). */
final class Syntax {
    private static final String TOKEN_MARKS = "!#$%&'*+-.^_`|~";
    private static final Pattern WITH_SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:");

    private Syntax() {}

    static void require(boolean isValid) throws RefusedException {
        if (!isValid) {
            throw new RefusedException(Refusal.BAD_REQUEST);
        }
    }

    static boolean isToken(String text) {
        return !text.isEmpty() && text.chars().allMatch(Syntax::isTokenCharacter);
    }

    /** Returns whether the text is a path, a URL, or the star of {@code OPTIONS}. */
    static boolean isTarget(String text) {
        boolean starts = text.startsWith("/")
                || text.equals("*")
                || WITH_SCHEME.matcher(text).lookingAt();
        return starts && text.chars().allMatch(c -> c > ' ' && c != 0x7f);
    }

    static boolean isHeaderValue(String text) {
        return text.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7f));
    }

    private static boolean isTokenCharacter(int c) {
        return isAlphanumeric(c) || TOKEN_MARKS.indexOf(c) >= 0;
    }

    private static boolean isAlphanumeric(int c) {
        return c < 0x80 && Character.isLetterOrDigit(c);
    }
}
