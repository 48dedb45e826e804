package dev.pinwheel.etcd.internal.v2.json;

import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonParser.NumberType;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A JSON object whose fields are read by name and type. A missing field or a wrong type is an error (E7). Immutable.
 *
 * <p>Meant for small responses. Responses from the keys API are parsed as a stream instead.
 */
public final class JsonObject {
    /** A generous nesting limit: etcd's responses are at most six levels deep. */
    private static final int MAX_DEPTH = 32;

    // A value is a JsonObject, a List, a String, a Long, a Double, a Boolean or Null.
    private final Map<String, Object> fields;

    /** Represents JSON null, to distinguish it from a missing field. */
    private enum Null {
        NULL
    }

    /** Converts an object, or an element of a list, into a result. */
    @FunctionalInterface
    public interface Reader<J, T> {
        /** Converts the value, and throws if it is not something that etcd would send. */
        T read(J json) throws UnreadableResponseException;
    }

    private JsonObject(Map<String, Object> fields) {
        this.fields = fields;
    }

    /** Reads a body that must be one object and nothing else. */
    public static JsonObject parse(JsonFactory json, byte[] body) throws UnreadableResponseException {
        if (body.length == 0) {
            throw new UnreadableResponseException("an empty body");
        }
        try (JsonParser parser = json.createParser(ObjectReadContext.empty(), body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new UnreadableResponseException("JSON that is not an object");
            }
            JsonObject object = object(parser, MAX_DEPTH);
            if (parser.nextToken() != null) {
                throw new UnreadableResponseException("trailing data after the JSON object");
            }
            return object;
        } catch (JacksonException malformed) {
            throw new UnreadableResponseException("a body that is not valid etcd JSON", malformed);
        }
    }

    private static JsonObject object(JsonParser parser, int depth) throws UnreadableResponseException {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            fields.put(name, value(parser, depth - 1));
        }
        return new JsonObject(fields);
    }

    private static Object value(JsonParser parser, int depth) throws UnreadableResponseException {
        if (depth == 0) {
            throw new UnreadableResponseException("JSON that is nested too deeply");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser, depth);
            case START_ARRAY -> list(parser, depth);
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT -> wholeNumber(parser);
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> Null.NULL;
        };
    }

    private static List<Object> list(JsonParser parser, int depth) throws UnreadableResponseException {
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value(parser, depth - 1));
        }
        return elements;
    }

    private static Object wholeNumber(JsonParser parser) {
        // Don't use ?: here, because it would promote the long to a double.
        if (parser.getNumberType() == NumberType.BIG_INTEGER) {
            return parser.getDoubleValue();
        }
        return parser.getLongValue();
    }

    /** The names of the fields, in their order. */
    public Set<String> names() {
        return fields.keySet();
    }

    /** Returns whether the field is present, even if its value is null. */
    public boolean has(String name) {
        return fields.containsKey(name);
    }

    /** Returns a string field. */
    public String text(String name) throws UnreadableResponseException {
        return textIn(name, fields.get(name));
    }

    /** Returns an integer field. */
    public long number(String name) throws UnreadableResponseException {
        if (fields.get(name) instanceof Long number) {
            return number;
        }
        throw wrong(name, "an integer");
    }

    /** Returns any numeric field as a double. */
    public double decimal(String name) throws UnreadableResponseException {
        if (fields.get(name) instanceof Number number) {
            return number.doubleValue();
        }
        throw wrong(name, "a number");
    }

    /** Returns a boolean field. */
    public boolean flag(String name) throws UnreadableResponseException {
        if (fields.get(name) instanceof Boolean flag) {
            return flag;
        }
        throw wrong(name, "a boolean");
    }

    /** Returns an RFC 3339 timestamp field. */
    public Instant time(String name) throws UnreadableResponseException {
        try {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.parse(text(name), Instant::from);
        } catch (DateTimeParseException notATime) {
            throw new UnreadableResponseException("JSON whose \"" + name + "\" is not a timestamp", notATime);
        }
    }

    /** Returns an object field. */
    public JsonObject object(String name) throws UnreadableResponseException {
        return objectIn(name, fields.get(name));
    }

    /** Returns an array field. Treats null as empty, because that is how Go encodes a nil slice. */
    public <T> List<T> list(String name, Reader<Object, T> each) throws UnreadableResponseException {
        Object value = fields.get(name);
        if (value == Null.NULL) {
            return new ArrayList<>();
        }
        if (!(value instanceof List<?> elements)) {
            throw wrong(name, "a list");
        }
        List<T> read = new ArrayList<>(elements.size());
        for (Object element : elements) {
            read.add(each.read(element));
        }
        return read;
    }

    /** Returns a field that is an array of objects. */
    public <T> List<T> objects(String name, Reader<JsonObject, T> each) throws UnreadableResponseException {
        return list(name, element -> each.read(objectIn(name, element)));
    }

    /** Returns a field that is an array of strings. */
    public List<String> texts(String name) throws UnreadableResponseException {
        return list(name, element -> textIn(name, element));
    }

    /** Casts a value to a string. {@code name} identifies the field in the error message. */
    private static String textIn(String name, @Nullable Object value) throws UnreadableResponseException {
        if (value instanceof String text) {
            return text;
        }
        throw wrong(name, "a string");
    }

    /** Casts a value to an object. {@code name} identifies the field in the error message. */
    public static JsonObject objectIn(String name, @Nullable Object value) throws UnreadableResponseException {
        if (value instanceof JsonObject object) {
            return object;
        }
        throw wrong(name, "an object");
    }

    private static UnreadableResponseException wrong(String name, String expected) {
        return new UnreadableResponseException("JSON whose \"" + name + "\" is missing or not " + expected);
    }
}
