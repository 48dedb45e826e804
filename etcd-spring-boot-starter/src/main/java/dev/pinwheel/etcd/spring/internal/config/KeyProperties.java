package dev.pinwheel.etcd.spring.internal.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.Environment;

/** Turns the entries below a prefix into properties. */
final class KeyProperties {
    private static final Pattern INDEX = Pattern.compile("\\[\\d+]");
    private static final Pattern ONE_LINE = Pattern.compile("([^\r\n]*+)[\r\n]\\s*");

    private KeyProperties() {}

    /** Adds the documents in the order of their keys, and then the single values. Later ones override earlier ones. */
    static void addTo(Map<String, Object> properties, String prefix, List<KeyValue> entries, Environment environment) {
        Map<String, Object> singles = new LinkedHashMap<>();
        for (KeyValue entry : entries) {
            String key = new String(entry.keyBytes().toByteArray(), UTF_8).stripTrailing();
            KeyOrigin origin = new KeyOrigin(key);
            if (Documents.isDocument(key)) {
                Documents.parse(origin, text(origin, entry), environment)
                        .forEach(document -> override(properties, document));
            } else if (!key.endsWith("/")) { // Some editors for etcd write such keys for their folders.
                String value = withoutLineEnd(text(origin, entry));
                singles.put(key.substring(prefix.length()).replace('/', '.'), OriginTrackedValue.of(value, origin));
            }
        }
        override(properties, singles);
    }

    /** Overrides as one property source does another: in any spelling of a name, and a list as a whole. */
    private static void override(Map<String, Object> properties, Map<String, Object> later) {
        Map<String, Object> byRoot = new LinkedHashMap<>();
        later.forEach((name, value) -> byRoot.put(root(name), value));
        Set<String> lists = Stream.concat(properties.keySet().stream(), later.keySet().stream())
                .filter(INDEX.asPredicate())
                .map(KeyProperties::root)
                .collect(Collectors.toSet());
        properties.keySet().removeIf(name -> lists.contains(root(name)) && byRoot.containsKey(root(name)));
        properties.replaceAll((name, value) -> byRoot.getOrDefault(root(name), value));
        properties.putAll(later);
    }

    /** Returns a name up to its first index, in one spelling. Keys in brackets have no other spelling. */
    private static String root(String property) {
        String root = INDEX.split(property, 2)[0];
        return root.contains("[")
                ? root
                : root.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /** Removes the line end that {@code echo} and editors add. A text of several lines stays as it is. */
    private static String withoutLineEnd(String text) {
        Matcher line = ONE_LINE.matcher(text);
        return line.matches() ? line.group(1) : text;
    }

    private static String text(KeyOrigin origin, KeyValue entry) {
        byte[] bytes = entry.valueBytes().toByteArray();
        char start = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        Charset charset = start == 0xFEFF || start == 0xFFFE ? UTF_16 : UTF_8;
        String text;
        try {
            text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            if (!Documents.isProperties(origin.key())) {
                throw notText(origin);
            }
            // The traditional encoding of properties files is ISO 8859-1, which Windows extends.
            text = new String(bytes, Charset.forName("windows-1252"));
        }
        if (text.indexOf(0) >= 0) {
            throw notText(origin);
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static SetupException notText(KeyOrigin origin) {
        return new SetupException(
                "The value of " + origin + " is not text in UTF-8.",
                "Save it as UTF-8, or move the key out of the imported prefix.");
    }
}
