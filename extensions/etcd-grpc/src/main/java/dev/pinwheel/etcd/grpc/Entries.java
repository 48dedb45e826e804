package dev.pinwheel.etcd.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads and writes the format of Go's {@code clientv3/naming/endpoints}, which the Spring Boot starter also uses. An
 * additional field names the service, because the keys of {@code shop/staging} are also under the prefix of
 * {@code shop}.
 */
final class Entries {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern ADDRESS = Pattern.compile("(\\[[\\w:.%]+]|[\\w.-]+):(\\d{1,5})");
    private static final int MAX_PORT = 65_535;
    private static final String SERVICE = "PinwheelService";
    private static final List<String> POINTERS = List.of("/Addr", "/Metadata/gRPC_port", "/" + SERVICE);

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
        StringWriter value = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), value)) {
            json.writeStartObject()
                    .writeNumberProperty("Op", 0)
                    .writeStringProperty("Addr", address)
                    .writeNullProperty("Metadata")
                    .writeStringProperty(SERVICE, service)
                    .writeEndObject();
        }
        return Put.of(prefix(service) + address, value.toString());
    }

    /**
     * Returns whether an entry under the service's prefix names another service. The starter's {@code EndpointFormat}
     * has the same rule.
     */
    static boolean namesAnother(KeyValue entry, String service) {
        String named = fields(entry).get("/" + SERVICE);
        if (named == null || named.equals(service)) {
            return false;
        }
        String key = new String(entry.keyBytes().toByteArray(), UTF_8);
        int slash = key.lastIndexOf('/');
        boolean isNested = slash >= prefix(service).length() && mayBeSame(named, key.substring(0, slash));
        return isNested || !mayBeSame(named, service);
    }

    /** If the writer and the reader have different namespaces, one of their names for a service has a prefix. */
    private static boolean mayBeSame(String one, String other) {
        return one.endsWith(other) || other.endsWith(one);
    }

    /** Returns the unresolved address, or empty if the entry is malformed. Like Go, ignores {@code Op} and case. */
    static Optional<InetSocketAddress> read(KeyValue entry) {
        Map<String, String> fields = fields(entry);
        String address = fields.getOrDefault("/Addr", "");
        String grpcPort = fields.getOrDefault("/Metadata/gRPC_port", "");
        return parse(grpcPort.isEmpty() ? address : address.substring(0, address.lastIndexOf(':') + 1) + grpcPort);
    }

    /** Returns the fields that the resolver uses, by their JSON pointers, or nothing if the value is malformed. */
    private static Map<String, String> fields(KeyValue entry) {
        Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        try (JsonParser parser =
                JSON.createParser(ObjectReadContext.empty(), entry.valueBytes().toByteArray())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING || token == JsonToken.VALUE_NUMBER_INT) {
                    String path = parser.streamReadContext().pathAsPointer().toString();
                    if (POINTERS.stream().anyMatch(path::equalsIgnoreCase)) {
                        fields.put(path, parser.getString());
                    }
                }
            }
        } catch (JacksonException malformed) {
            fields.clear();
        }
        return fields;
    }

    private static Optional<InetSocketAddress> parse(String address) {
        Matcher parts = ADDRESS.matcher(address);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        return port < 1 || port > MAX_PORT
                ? Optional.empty()
                : Optional.of(InetSocketAddress.createUnresolved(parts.group(1), port));
    }
}
