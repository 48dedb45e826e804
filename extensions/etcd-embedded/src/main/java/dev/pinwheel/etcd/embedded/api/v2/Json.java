package dev.pinwheel.etcd.embedded.api.v2;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A JSON value sent by a client. As in Go, field names are case-insensitive, unknown fields are ignored, and null is
 * equivalent to a missing value.
 */
sealed interface Json {

    record Null() implements Json {}

    /** A number or boolean. The value is discarded, because no request uses it. */
    record Scalar() implements Json {}

    record Text(String value) implements Json {}

    record Array(List<Json> values) implements Json {}

    record Fields(Map<String, Json> byName) implements Json {}

    /** Returns a field of this object, or {@link Null} if it is missing. */
    default Json field(String name) throws MalformedInputException {
        if (this instanceof Fields fields) {
            return fields.byName().entrySet().stream()
                    .filter(field -> field.getKey().equalsIgnoreCase(name))
                    .map(Map.Entry::getValue)
                    .reduce((_, last) -> last)
                    .orElseGet(Null::new);
        }
        return require(this instanceof Null, this);
    }

    /** Returns this value as a string, or {@code ""} if it is JSON null. */
    default String text() throws MalformedInputException {
        return this instanceof Text text ? text.value() : require(this instanceof Null, "");
    }

    /** Returns this value as a list of strings, or empty if it is JSON null. */
    default Optional<List<String>> texts() throws MalformedInputException {
        if (!(this instanceof Array array)) {
            return require(this instanceof Null, Optional.empty());
        }
        List<String> texts = new ArrayList<>();
        for (Json value : array.values()) {
            texts.add(value.text());
        }
        return Optional.of(List.copyOf(texts));
    }

    private static <T> T require(boolean valid, T value) throws MalformedInputException {
        if (!valid) {
            throw new MalformedInputException("JSON of an unexpected type");
        }
        return value;
    }
}
