package dev.pinwheel.etcd.spi;

import java.util.regex.Pattern;

/**
 * Makes text from a server or an HTTP stack safe for messages and logs.
 *
 * <p>This text can be arbitrarily long and can contain line breaks and terminal escape sequences. It can also echo the
 * request, including its secrets, as some proxies' error pages do.
 */
public final class ServerText {
    private static final int MAX_LENGTH = 200;

    /**
     * How much of the input to scan, which bounds the cost of masking. Exceeds MAX_LENGTH because masking can shorten
     * the text.
     */
    private static final int MAX_READ = 4 * MAX_LENGTH;

    /**
     * Matches Authorization and Token header values, everything after a JSON "password" field, and a URI's user info.
     * Every match contains a colon or an equals sign, so {@link #printable} skips the pattern if the text has neither.
     */
    private static final Pattern SECRET =
            Pattern.compile("(?is)((?:authorization|\\btoken)(?:&#?\\w+;|[^a-z0-9]){0,5}[:=](?:&#?\\w+;|[^a-z0-9]){0,9}"
                    + "(?:(?:basic|bearer)\\s+)?)[^\\s\"'<>]+"
                    + "|(password\\\\?\"\\s*:).+|(://)[^/\\s@]+(?=@)");

    private ServerText() {}

    /**
     * Returns the text as a single line of at most 200 characters, with recognizable credentials masked.
     *
     * @param text text from a server or an HTTP stack
     * @return the text with each unprintable character replaced by a dot, ending in "…" if the masked text was too long
     */
    public static String printable(String text) {
        String start = text.length() <= MAX_READ ? text : text.substring(0, MAX_READ);
        boolean mayHaveSecret = start.indexOf(':') >= 0 || start.indexOf('=') >= 0; // The pattern is slow.
        String masked = mayHaveSecret ? SECRET.matcher(start).replaceAll("$1$2$3***") : start;
        StringBuilder line = new StringBuilder(Math.min(masked.length(), MAX_LENGTH));
        for (int i = 0; i < masked.length(); ) {
            int character = masked.codePointAt(i);
            i += Character.charCount(character);
            int room = i < masked.length() || start.length() < text.length() ? MAX_LENGTH - 1 : MAX_LENGTH;
            if (line.length() + Character.charCount(character) > room) {
                return line.append('…').toString();
            }
            line.appendCodePoint(isPrintable(character) ? character : '.');
        }
        return line.toString();
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT, // Some of these reverse the direction of the text that follows.
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
