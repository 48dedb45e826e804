package dev.pinwheel.etcd.tests.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The data that a released version left behind during a migration. It consists of the writes needed to rebuild the v2
 * tree, and all v3 keys.
 */
record StoredSample(Map<?, ?> json) {

    static StoredSample read(String name) throws IOException {
        try (InputStream file = StoredSample.class.getResourceAsStream(name + ".json")) {
            String text = new String(file.readAllBytes(), UTF_8);
            try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
                parser.nextToken();
                return new StoredSample((Map<?, ?>) value(parser));
            }
        }
    }

    /** Loads the sample into an empty cluster. */
    void load(EtcdV2Client v2, EtcdClient v3) {
        for (Object row : (List<?>) json.get("v2Writes")) {
            List<?> write = (List<?>) row;
            String query = ((Map<?, ?>) write.get(2))
                    .entrySet().stream()
                            .map(field -> field.getKey() + "=" + encoded(field.getValue()))
                            .collect(Collectors.joining("&"));
            RawRequest request = RawRequest.of((String) write.get(0), "/v2/keys" + encoded(write.get(1)) + "?" + query);
            assertThat(v2.call(request).status()).isBetween(200, 201);
        }
        String cluster = v2.keys().get("/").clusterId();
        List<Map<?, ?>> keys = new ArrayList<>();
        ((List<?>) json.get("v3")).forEach(key -> keys.add((Map<?, ?>) key));
        keys.sort(Comparator.comparingLong(StoredSample::order));
        // Recreate the leases with their original IDs, because the stored checksums include them. Use the JSON gateway,
        // because the client API cannot choose a lease ID.
        keys.stream()
                .map(key -> key.get("lease"))
                .filter(id -> !id.equals("0"))
                .distinct()
                .forEach(id -> v2.call(RawRequest.of("POST", "/v3/lease/grant")
                        .withBody("application/json", "{\"ID\":\"" + id + "\",\"TTL\":86400}")));
        for (Map<?, ?> key : keys) {
            String value = ((String) key.get("value")).replaceFirst("(?m)^cluster=.*", "cluster=" + cluster);
            Put put = Put.of((String) key.get("key"), value);
            long lease = Long.parseLong((String) key.get("lease"));
            v3.kv().put(lease == 0 ? put : put.withLease(lease));
        }
    }

    /**
     * Returns a sort key that preserves the original write order. The order matters because the migration treats keys
     * older than its state key as belonging to other applications.
     */
    private static long order(Map<?, ?> key) {
        boolean isState = ((String) key.get("key")).contains("/state:");
        return Long.parseLong((String) key.get(isState ? "createRevision" : "modRevision"));
    }

    private static String encoded(Object text) {
        return URLEncoder.encode((String) text, UTF_8).replace("+", "%20").replace("%2F", "/");
    }

    /** Parses a JSON value into a map, a list or a string. */
    private static Object value(JsonParser parser) {
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                fields.put(name, value(parser));
            }
            return fields;
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            List<Object> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(parser));
            }
            return items;
        }
        return parser.getString();
    }
}
