package dev.pinwheel.etcd.migrate.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Escapes key names for terminals, JSON and URLs, so that a name cannot inject line breaks, control sequences or shell
 * syntax.
 */
public final class Text {
    /** Includes format characters (Cf), because bidirectional overrides can reverse the text that follows. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

    private Text() {}

    /**
     * Escapes unprintable characters, including line breaks. Also doubles backslashes, so that a name cannot imitate an
     * escape sequence.
     */
    public static String escaped(String text) {
        return printable(text.replace("\\", "\\\\"));
    }

    /** Escapes only what cannot be printed, for text that may have escapes already. */
    public static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll(found -> {
            int character = found.group().codePointAt(0);
            String form = character <= 0xff ? "\\x%02x" : character <= 0xffff ? "\\u%04x" : "\\U%08x";
            return Matcher.quoteReplacement(form.formatted(character));
        });
    }

    /** Escapes the unprintable characters in a line of JSON, without changing its meaning. */
    public static String printableJson(String json) {
        return UNPRINTABLE
                .matcher(json)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> Matcher.quoteReplacement("\\u%04x".formatted(unit)))
                        .collect(Collectors.joining()));
    }

    /** Percent-encodes a path, including all characters that a shell or curl would expand. */
    public static String urlPath(String path) {
        return URLEncoder.encode(path, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%2F", "/");
    }
}
