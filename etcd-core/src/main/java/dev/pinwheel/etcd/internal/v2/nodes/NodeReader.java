package dev.pinwheel.etcd.internal.v2.nodes;

import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.v2.keys.Node;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses a node and its children iteratively, because a deep directory tree could overflow the stack. There is one
 * reader per tree level, which is reused for every node at that level. Not thread-safe.
 */
final class NodeReader {
    private static final String ROOT = "/"; // etcd omits the "key" field for the root.

    private final KeySpace space;
    private final RequestedKey asked;
    private final @Nullable NodeReader parent;
    private @Nullable NodeReader childReader;
    private String key = ROOT;
    private String value = "";
    private boolean dir;
    private List<Node> nodes = List.of();
    private long createdIndex;
    private long modifiedIndex;
    private @Nullable Instant expiration;
    private long ttlSeconds;

    private NodeReader(KeySpace space, RequestedKey asked, @Nullable NodeReader parent) {
        this.space = space;
        this.asked = asked;
        this.parent = parent;
    }

    /** Reads the node whose opening brace is the parser's current token, up to its closing brace. */
    static Node read(JsonParser parser, KeySpace space, RequestedKey asked) throws UnreadableResponseException {
        NodeReader node = new NodeReader(space, asked, null);
        while (true) {
            JsonToken token = parser.nextToken();
            if (token == JsonToken.START_OBJECT) {
                node = node.childReader();
            } else if (token == JsonToken.END_OBJECT) {
                Node read = node.build();
                NodeReader parent = node.parent;
                if (parent == null) {
                    return read;
                }
                parent.child(read);
                node = parent;
            } else if (token == JsonToken.PROPERTY_NAME) {
                readField(parser, node);
            } else if (token != JsonToken.END_ARRAY) {
                throw new UnreadableResponseException(
                        "JSON whose \"nodes\" contains an element that is not a node: " + token);
            }
        }
    }

    private static void readField(JsonParser parser, NodeReader node) throws UnreadableResponseException {
        String name = parser.currentName();
        JsonToken value = parser.nextToken();
        if (name.equals("nodes") && value != JsonToken.VALUE_NULL) {
            if (value != JsonToken.START_ARRAY) {
                throw new UnreadableResponseException("JSON whose \"nodes\" is " + value + " instead of a list");
            }
        } else {
            node.field(name, value, parser);
        }
    }

    /** The reader for the next child. Only one child is open at a time. */
    private NodeReader childReader() {
        NodeReader child = childReader == null ? new NodeReader(space, asked, this) : childReader;
        childReader = child;
        return child;
    }

    /** Reads one field. Unknown fields are skipped, whatever their type. */
    private void field(String name, JsonToken token, JsonParser parser) throws UnreadableResponseException {
        switch (name) {
            case "key" -> key = text(name, token, parser);
            case "value" -> value = text(name, token, parser);
            case "dir" -> dir = bool(token);
            case "createdIndex" -> createdIndex = number(name, token, parser);
            case "modifiedIndex" -> modifiedIndex = number(name, token, parser);
            case "ttl" -> ttlSeconds = number(name, token, parser);
            case "expiration" -> expiration = instant(text(name, token, parser));
            default -> parser.skipChildren();
        }
    }

    private void child(Node node) {
        if (nodes.isEmpty()) {
            nodes = new ArrayList<>();
        }
        nodes.add(node);
    }

    /** Returns the node, and prepares for the next one. */
    private Node build() throws UnreadableResponseException {
        if (parent == null) {
            asked.requireNode(key);
        } else {
            asked.requireListed(key);
        }
        if (!key.equals(ROOT) && (modifiedIndex < 1 || createdIndex < 1)) {
            throw new UnreadableResponseException("JSON whose node " + ServerText.printable(key) + " has no "
                    + (modifiedIndex < 1 ? "modifiedIndex" : "createdIndex"));
        }
        // etcd omits a ttl of 0, so a node with an expiration but no ttl has a TTL of 0.
        Optional<Duration> ttl = expiration == null ? Optional.empty() : Optional.of(Duration.ofSeconds(ttlSeconds));
        Node node = new Node(
                space.shown(key), value, dir, nodes, createdIndex, modifiedIndex, Optional.ofNullable(expiration), ttl);
        clear();
        return node;
    }

    private void clear() {
        key = ROOT;
        value = "";
        dir = false;
        nodes = List.of();
        createdIndex = 0;
        modifiedIndex = 0;
        expiration = null;
        ttlSeconds = 0;
    }

    private static String text(String name, JsonToken token, JsonParser parser) throws UnreadableResponseException {
        require(token == JsonToken.VALUE_STRING, name, "a string", token);
        return parser.getString();
    }

    private static long number(String name, JsonToken token, JsonParser parser) throws UnreadableResponseException {
        require(token == JsonToken.VALUE_NUMBER_INT, name, "an integer", token);
        return parser.getLongValue();
    }

    private static boolean bool(JsonToken token) throws UnreadableResponseException {
        require(token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE, "dir", "a boolean", token);
        return token == JsonToken.VALUE_TRUE;
    }

    private static Instant instant(String text) throws UnreadableResponseException {
        try {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.parse(text, Instant::from);
        } catch (DateTimeParseException notATime) {
            throw new UnreadableResponseException(
                    "JSON whose \"expiration\" is not a timestamp: " + ServerText.printable(text), notATime);
        }
    }

    private static void require(boolean isRight, String name, String expected, JsonToken found)
            throws UnreadableResponseException {
        if (!isRight) {
            throw new UnreadableResponseException(
                    "JSON whose \"" + name + "\" is " + found + " instead of " + expected);
        }
    }
}
