package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses v2 responses into Pinwheel's records with jackson-core. It trusts the server, so it does very little
 * validation.
 */
public final class RawResponses {
    private static final JsonFactory JSON = new JsonFactory();

    private RawResponses() {}

    /** Finds the first value of a response header. */
    @FunctionalInterface
    public interface Headers {
        /** Returns null if there is no such header. */
        @Nullable
        String first(String name);
    }

    /** Parses a response. Throws {@link RefusedException} if it contains an etcd error. */
    public static KeysResponse read(URI endpoint, int status, Headers headers, byte[] body) throws IOException {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), body)) {
            parser.nextToken();
            Optional<Action> action = Optional.empty();
            Optional<Node> node = Optional.empty();
            Optional<Node> prevNode = Optional.empty();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                switch (name) {
                    case "action" -> action = Action.ofWireName(parser.getString());
                    case "node" -> node = Optional.of(node(parser));
                    case "prevNode" -> prevNode = Optional.of(node(parser));
                    case "errorCode" -> throw new RefusedException(parser.getIntValue());
                    default -> parser.skipChildren();
                }
            }
            String index = headers.first("X-Etcd-Index");
            String cluster = headers.first("X-Etcd-Cluster-Id");
            if (status >= 400 || action.isEmpty() || index == null || cluster == null) {
                throw new IOException("not a response of etcd; its status is " + status);
            }
            return new KeysResponse(action.get(), node, prevNode, Long.parseLong(index), cluster, endpoint);
        } catch (JacksonException malformed) {
            throw new IOException("the response is not JSON", malformed);
        }
    }

    private static Node node(JsonParser parser) {
        String key = "/";
        String value = "";
        boolean directory = false;
        List<Node> nodes = List.of();
        long created = 0;
        long modified = 0;
        Optional<Instant> expiration = Optional.empty();
        Optional<Duration> ttl = Optional.empty();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            switch (name) {
                case "key" -> key = parser.getString();
                case "value" -> value = parser.getString();
                case "dir" -> directory = parser.getBooleanValue();
                case "nodes" -> nodes = nodes(parser);
                case "createdIndex" -> created = parser.getLongValue();
                case "modifiedIndex" -> modified = parser.getLongValue();
                case "ttl" -> ttl = Optional.of(Duration.ofSeconds(parser.getLongValue()));
                case "expiration" ->
                    expiration =
                            Optional.of(OffsetDateTime.parse(parser.getString()).toInstant());
                default -> parser.skipChildren();
            }
        }
        return new Node(key, value, directory, nodes, created, modified, expiration, ttl);
    }

    private static List<Node> nodes(JsonParser parser) {
        List<Node> nodes = new ArrayList<>();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            nodes.add(node(parser));
        }
        return nodes;
    }
}
