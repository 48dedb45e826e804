package dev.pinwheel.etcd.grpc;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads and writes the format of Go's {@code clientv3/naming/endpoints}, which the Spring Boot starter also uses. */
final class Entries {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern ADDRESS = Pattern.compile("(\\[[\\w:.%]+]|[\\w.-]+):(\\d{1,5})");
    private static final int MAX_PORT = 65_535;

    private Entries() {}

    static String prefix(String service) {
        if (service.isEmpty() || service.endsWith("/")) {
            throw new IllegalArgumentException("service must not be empty or end with a slash: \"" + service
                    + "\". For the target etcd:///services/shop, use services/shop");
        }
        return service + "/";
    }

    static Put write(String service, String address) {
        if (parse(address).isEmpty()) {
            throw new IllegalArgumentException(
                    "address must be host:port (such as 10.0.0.7:9090): \"" + address + "\"");
        }
        // A valid address contains nothing that JSON would have to escape.
        return Put.of(prefix(service) + address, "{\"Op\":0,\"Addr\":\"" + address + "\",\"Metadata\":null}");
    }

    /** Returns the unresolved address, or empty if the entry is malformed. Like Go, ignores {@code Op} and case. */
    static Optional<InetSocketAddress> read(KeyValue entry) {
        String address = "";
        String grpcPort = "";
        try (JsonParser parser =
                JSON.createParser(ObjectReadContext.empty(), entry.valueBytes().toByteArray())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING || token == JsonToken.VALUE_NUMBER_INT) {
                    String path = parser.streamReadContext().pathAsPointer().toString();
                    if (path.equalsIgnoreCase("/Addr")) {
                        address = parser.getString();
                    } else if (path.equalsIgnoreCase("/Metadata/gRPC_port")) {
                        grpcPort = parser.getString();
                    }
                }
            }
        } catch (JacksonException malformed) {
            return Optional.empty();
        }
        return parse(grpcPort.isEmpty() ? address : address.substring(0, address.lastIndexOf(':') + 1) + grpcPort);
    }

    private static Optional<InetSocketAddress> parse(String address) {
        Matcher parts = ADDRESS.matcher(address);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        return port < 1 || port > MAX_PORT
                ? Optional.empty()
                : Optional.of(InetSocketAddress.createUnresolved(parts.group(1), port));
    }
}
