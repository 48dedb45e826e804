package dev.pinwheel.etcd.migrate.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps the names of keys from breaking a line, steering a display, or changing a command. */
public final class Text {
    /** Some characters of the category Cf reverse the direction of the text that follows. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

    private Text() {}

    /** Returns text with names on one line. Backslashes are doubled, so that a name cannot pose as an escape. */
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

    /** Returns one line of JSON with the same meaning, and only printable characters. */
    public static String printableJson(String json) {
        return UNPRINTABLE
                .matcher(json)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> Matcher.quoteReplacement("\\u%04x".formatted(unit)))
                        .collect(Collectors.joining()));
    }

    /** Returns a path for a URL. The result has nothing that a shell or curl would expand. */
    public static String urlPath(String path) {
        return URLEncoder.encode(path, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%2F", "/");
    }
}
