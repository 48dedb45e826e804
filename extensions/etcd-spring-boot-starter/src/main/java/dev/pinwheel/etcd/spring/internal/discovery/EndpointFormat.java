package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParser;
import org.springframework.boot.json.JsonWriter;

/**
 * Reads and writes instances in the format of Go's {@code clientv3/naming/endpoints} with the target {@code PREFIX +
 * NAME}. The key is {@code PREFIX + NAME/ID}, and the value {@code {"Op":0,"Addr":"host:port","Metadata":{…}}}. An
 * additional field names the target, because the keys of {@code shop/staging} are also under the prefix of
 * {@code shop}.
 */
record EndpointFormat(String prefix, JsonParser json) {
    private static final String SERVICE = "PinwheelService";
    private static final Pattern HOST = Pattern.compile("\\[[\\w:.%]+]|[\\w.-]+");
    private static final Pattern ADDRESS = Pattern.compile("(.+):(\\d{1,5})");

    /** Returns whether a URL can have this host. */
    static boolean isHost(String host) {
        try {
            return HOST.matcher(host).matches() && new URI("//" + host).getAuthority() != null;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    Put write(Instance instance) {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("Op", 0);
        value.put("Addr", instance.address());
        value.put("Metadata", new TreeMap<>(instance.metadata()));
        value.put(SERVICE, prefix + instance.service());
        return Put.of(prefix + instance.service() + "/" + instance.id(), toJson(value));
    }

    /**
     * Parses an entry under the prefix. Like the Go client, it ignores {@code Op} and matches field names
     * case-insensitively.
     *
     * @return empty if the entry names another service than its key does
     * @throws IllegalArgumentException with a reason that does not quote the value
     */
    Optional<Instance> read(KeyValue entry) {
        String key;
        Map<String, String> metadata;
        Map<String, Object> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        try {
            key = entry.key().substring(prefix.length());
            fields.putAll(json.parseMap(entry.value()));
            metadata = metadata(fields.get("Metadata"));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("it is not a UTF-8 encoded JSON object", e);
        }
        int slash = key.indexOf('/');
        if (slash < 1) {
            throw new IllegalArgumentException("its key is not of the form " + prefix + "NAME/ID");
        }
        String id = key.substring(slash + 1);
        if (fields.get(SERVICE) instanceof String named && isAnother(named, prefix + key.substring(0, slash), id)) {
            return Optional.empty();
        }
        Matcher address = ADDRESS.matcher(String.valueOf(fields.get("Addr")));
        if (!address.matches() || !isHost(address.group(1)) || !Instance.isPort(Integer.parseInt(address.group(2)))) {
            throw new IllegalArgumentException("its \"Addr\" is not of the form host:port");
        }
        return Optional.of(new Instance(
                key.substring(0, slash), id, address.group(1), Integer.parseInt(address.group(2)), metadata));
    }

    /** Follows the same rule as the gRPC resolver's {@code Entries}. */
    private static boolean isAnother(String named, String target, String id) {
        int slash = id.lastIndexOf('/');
        boolean isNested = slash >= 0 && mayBeSame(named, target + "/" + id.substring(0, slash));
        return !named.equals(target) && (isNested || !mayBeSame(named, target));
    }

    /** If the writer and the reader have different namespaces, one of their names for a service has a prefix. */
    private static boolean mayBeSame(String one, String other) {
        return one.endsWith(other) || other.endsWith(one);
    }

    /** Converts the stored metadata, which Go allows to be any JSON value, to the string map that Spring requires. */
    private static Map<String, String> metadata(@Nullable Object stored) {
        Map<String, String> metadata = new HashMap<>();
        if (stored instanceof Map<?, ?> entries) {
            entries.forEach((name, value) -> {
                if (value != null) {
                    metadata.put(name.toString(), text(value));
                }
            });
        } else if (stored != null) {
            metadata.put("metadata", text(stored));
        }
        return metadata;
    }

    private static String text(Object value) {
        return value instanceof String text ? text : toJson(value);
    }

    private static String toJson(Object value) {
        return JsonWriter.standard().writeToString(value);
    }
}
