package dev.pinwheel.etcd.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The format of the migration's stored records: lines of {@code name=value}, with form-encoded values. A name may
 * repeat.
 */
final class Fields {
    private static final String FORMAT = "format=1\n";

    private final StringBuilder text;

    Fields() {
        this(FORMAT);
    }

    private Fields(String text) {
        this.text = new StringBuilder(text);
    }

    static <T> T parse(KeyValue stored, Function<Fields, T> reader) {
        try {
            if (!stored.value().startsWith(FORMAT)) {
                throw new IllegalArgumentException("it does not start with " + FORMAT.strip());
            }
            return reader.apply(new Fields(stored.value()));
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new MigrationException(
                    "the v3 key " + stored.key() + " is corrupt or was written by a newer version (" + e.getMessage()
                            + "). Use the version that wrote it",
                    e);
        }
    }

    Fields add(String name, Object value) {
        String encoded =
                URLEncoder.encode(value.toString(), UTF_8).replace("%2F", "/").replace("%3A", ":");
        text.append(name).append('=').append(encoded).append('\n');
        return this;
    }

    List<String> all(String name) {
        return toString()
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> URLDecoder.decode(line.substring(name.length() + 1), UTF_8))
                .toList();
    }

    String one(String name) {
        return all(name).stream().findFirst().orElseThrow(() -> new IllegalArgumentException(name + " is missing"));
    }

    /** Returns the values of the form {@code text:number}. */
    Map<String, Long> numbers(String name) {
        Map<String, Long> numbers = new TreeMap<>();
        for (String pair : all(name)) {
            int colon = pair.lastIndexOf(':');
            numbers.put(pair.substring(0, Math.max(colon, 0)), Long.parseLong(pair.substring(colon + 1)));
        }
        return numbers;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
