package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses JSON. */
final class JsonReader {
    private static final Pattern LITERAL =
            Pattern.compile("null|true|false|-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");
    // Deeper nesting could overflow the stack of the server's thread.
    private static final int MAX_DEPTH = 500;

    private final String json;
    private int position;

    private JsonReader(String json) {
        this.json = json;
    }

    /** Parses the first value, and ignores the rest. */
    static Json first(Bytes body) throws MalformedInputException {
        return new JsonReader(body.toString()).value(0);
    }

    /** Parses a body that consists of one value. */
    static Json only(Bytes body) throws MalformedInputException {
        JsonReader reader = new JsonReader(body.toString());
        Json value = reader.value(0);
        reader.skipSpace();
        reader.require(reader.position == reader.json.length());
        return value;
    }

    private Json value(int depth) throws MalformedInputException {
        require(depth <= MAX_DEPTH);
        if (accept('{')) {
            return fields(depth + 1);
        }
        if (accept('[')) {
            return array(depth + 1);
        }
        if (accept('"')) {
            return new Json.Text(string());
        }
        Matcher literal = LITERAL.matcher(json).region(position, json.length());
        require(literal.lookingAt());
        position = literal.end();
        return literal.group().equals("null") ? new Json.Null() : new Json.Scalar();
    }

    private Json fields(int depth) throws MalformedInputException {
        Map<String, Json> fields = new LinkedHashMap<>();
        if (!accept('}')) {
            do {
                require(accept('"'));
                String name = string();
                require(accept(':'));
                // Move a repeated field to the end, because the last duplicate wins, even if the names differ in case.
                fields.remove(name);
                fields.put(name, value(depth));
            } while (accept(','));
            require(accept('}'));
        }
        return new Json.Fields(fields);
    }

    private Json array(int depth) throws MalformedInputException {
        List<Json> values = new ArrayList<>();
        if (!accept(']')) {
            do {
                values.add(value(depth));
            } while (accept(','));
            require(accept(']'));
        }
        return new Json.Array(List.copyOf(values));
    }

    /** Reads a string after its opening quote. */
    private String string() throws MalformedInputException {
        StringBuilder text = new StringBuilder();
        for (char next = next(); next != '"'; next = next()) {
            require(next >= ' ');
            text.append(next == '\\' ? escaped() : next);
        }
        return text.toString();
    }

    private char escaped() throws MalformedInputException {
        char escape = next();
        if (escape == 'u') {
            position += 4;
            require(position <= json.length());
            require(json.substring(position - 4, position).chars().allMatch(HexFormat::isHexDigit));
            return (char) HexFormat.fromHexDigits(json, position - 4, position);
        }
        int index = "\"\\/bfnrt".indexOf(escape);
        require(index >= 0);
        return "\"\\/\b\f\n\r\t".charAt(index);
    }

    /** Skips whitespace, then consumes {@code wanted} if it comes next. Returns whether it did. */
    private boolean accept(char wanted) {
        skipSpace();
        boolean found = position < json.length() && json.charAt(position) == wanted;
        position += found ? 1 : 0;
        return found;
    }

    private char next() throws MalformedInputException {
        require(position < json.length());
        return json.charAt(position++);
    }

    private void skipSpace() {
        while (position < json.length() && " \t\r\n".indexOf(json.charAt(position)) >= 0) {
            position++;
        }
    }

    private void require(boolean valid) throws MalformedInputException {
        if (!valid) {
            throw new MalformedInputException("invalid JSON at character " + position);
        }
    }
}
