package dev.pinwheel.etcd.internal.v2.nodes;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Parses responses from the keys API, and rejects anything that etcd would not send (E7, E12). Thread-safe. */
public record KeysDecoder(JsonFactory json, KeySpace space, RequestedKey asked) {
    /** Whether a response must have a node. */
    public enum NodeExpected {
        ALWAYS,
        NOT_ON_SUCCESS
    }

    /** Reads the result of a call, or the event of a watch. */
    public KeysResponse decode(Response answer, NodeExpected expected) throws UnreadableResponseException {
        if (answer.body().length == 0) {
            throw new UnreadableResponseException("an empty body");
        }
        try (JsonParser parser = json.createParser(ObjectReadContext.empty(), answer.body())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new UnreadableResponseException("JSON that is not an object");
            }
            return object(parser, answer, expected);
        } catch (JacksonException malformed) {
            throw new UnreadableResponseException("a body that is not valid etcd JSON", malformed);
        }
    }

    /** Returns the result in a call's response, or throws if the response is an error. */
    public KeysResponse read(Request request, Response response, NodeExpected expected, Comparison comparison)
            throws UnreadableResponseException {
        if (response.status() == 200 || response.status() == 201) {
            return decode(response, expected);
        }
        KeysException refused = exception(request, comparison, refusal(response), response.endpoint());
        throw response.isRepeated() ? inDoubt(request, refused) : refused;
    }

    private static ClusterException inDoubt(Request request, KeysException refused) {
        ClusterException inDoubt = new ClusterException(
                request + " may have been applied: one attempt got no response, and the retry was rejected."
                        + " The write may still be applied later, even after you read the key."
                        + " Add a condition such as prevIndex to these writes",
                List.of(),
                Outcome.UNKNOWN);
        inDoubt.addSuppressed(refused);
        return inDoubt;
    }

    /** Returns the exception for a refusal. */
    public static KeysException exception(Request request, ErrorBody refusal, URI endpoint) {
        return exception(request, Comparison.NONE, refusal, endpoint);
    }

    private static KeysException exception(Request request, Comparison comparison, ErrorBody refusal, URI endpoint) {
        String detail = refusal.cause();
        String shown = refusal.code() == ErrorCode.COMPARE_FAILED.number() ? comparison.indexesIn(detail) : detail;
        return new KeysException(
                request.toString(), refusal.code(), refusal.message(), detail, shown, refusal.index(), endpoint);
    }

    /** Parses an error response. */
    public ErrorBody refusal(Response answer) throws UnreadableResponseException {
        ErrorBody error = ErrorBody.parse(json, answer.body())
                .filter(body -> body.code() != 0)
                .orElseThrow(() -> new UnreadableResponseException("a body that is not valid etcd JSON"));
        asked.requireCause(error.cause());
        return error;
    }

    private KeysResponse object(JsonParser parser, Response answer, NodeExpected expected)
            throws UnreadableResponseException {
        Optional<Action> action = Optional.empty();
        @Nullable Node node = null;
        @Nullable Node prevNode = null;
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            JsonToken value = parser.nextToken();
            switch (name) {
                case "action" -> action = Action.ofWireName(value == JsonToken.VALUE_STRING ? parser.getString() : "");
                case "node" -> node = node(name, value, parser);
                case "prevNode" -> prevNode = node(name, value, parser);
                default -> parser.skipChildren();
            }
        }
        if (parser.currentToken() != JsonToken.END_OBJECT || parser.nextToken() != null) {
            throw new UnreadableResponseException("trailing data after the JSON object");
        }
        if (node == null && expected == NodeExpected.ALWAYS) {
            throw new UnreadableResponseException("JSON without a node");
        }
        return new KeysResponse(
                action.orElseThrow(() -> new UnreadableResponseException("JSON with a missing or unknown action")),
                Optional.ofNullable(node),
                Optional.ofNullable(prevNode),
                index(answer),
                clusterId(answer),
                answer.endpoint());
    }

    private Node node(String name, JsonToken value, JsonParser parser) throws UnreadableResponseException {
        if (value != JsonToken.START_OBJECT) {
            throw new UnreadableResponseException("JSON whose \"" + name + "\" is " + value + " instead of an object");
        }
        return NodeReader.read(parser, space, asked);
    }

    /** Returns the number in the header X-Etcd-Index; empty if there is none. */
    public static OptionalLong indexIn(Headers headers) {
        try {
            return OptionalLong.of(Long.parseLong(headers.first("X-Etcd-Index").orElse("")));
        } catch (NumberFormatException notANumber) {
            return OptionalLong.empty();
        }
    }

    private static long index(Response answer) throws UnreadableResponseException {
        long index = indexIn(answer.headers()).orElse(-1);
        if (index >= 0) {
            return index;
        }
        String header = answer.headers().first("X-Etcd-Index").orElse("");
        throw new UnreadableResponseException(
                header.isEmpty()
                        ? "no X-Etcd-Index header"
                        : "an invalid X-Etcd-Index header: " + ServerText.printable(header));
    }

    private static String clusterId(Response answer) throws UnreadableResponseException {
        String header = answer.headers().first("X-Etcd-Cluster-Id").orElse("");
        if (!isClusterId(header)) {
            throw new UnreadableResponseException(
                    "an X-Etcd-Cluster-Id that is not hexadecimal: " + ServerText.printable(header));
        }
        return header;
    }

    /**
     * Returns whether {@code text} consists of at most 16 lower-case hex digits. Avoids a regex, because this runs for
     * every response.
     */
    public static boolean isClusterId(String text) {
        for (int i = 0; i < text.length(); i++) {
            if ("0123456789abcdef".indexOf(text.charAt(i)) < 0) {
                return false;
            }
        }
        return text.length() <= 16;
    }
}
