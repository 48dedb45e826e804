package dev.pinwheel.etcd.benchmarks.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates the benchmark's keys and reads the cluster's statistics. It uses {@link HttpURLConnection}, which none of the
 * benchmarked clients use.
 *
 * @param endpoints the endpoints, which are tried in order until one responds
 */
record TestCluster(List<String> endpoints) {
    static final String DIRECTORY = "/dir1000";

    private static final int DIRECTORY_NODES = 1_000;
    private static final int DIRECTORY_VALUE_SIZE = 100;
    private static final int CONNECT_MILLIS = 2_000;
    private static final int READ_MILLIS = 20_000;
    private static final Pattern VALUE = Pattern.compile("\"value\":\"([^\"]*)\"");
    private static final Pattern WATCHERS = Pattern.compile("\"watchers\":(\\d+)");

    static String key(int number) {
        return "/bench/k" + number;
    }

    /**
     * Creates the keys, unless the first and last ones already exist. If {@code exactSize} is true, also rewrites the
     * keys when the existing values have the wrong size.
     */
    void createKeys(int count, int valueSize, boolean exactSize) {
        for (String key : List.of(key(0), key(count - 1))) {
            Matcher value = VALUE.matcher(get(key).body());
            if (!value.find() || (exactSize && value.group(1).length() != valueSize)) {
                for (int i = 0; i < count; i++) {
                    set(key(i), "v".repeat(valueSize));
                }
                return;
            }
        }
    }

    /** Writes a directory of 1,000 nodes, unless it exists. */
    void createDirectory() {
        if (get(DIRECTORY).status() == 404) {
            for (int i = 0; i < DIRECTORY_NODES; i++) {
                set(String.format("%s/n%04d", DIRECTORY, i), "v".repeat(DIRECTORY_VALUE_SIZE));
            }
        }
    }

    /** Writes the value 0, unless the key exists. */
    void createCounter(String key) {
        if (get(key).status() == 404) {
            set(key, "0");
        }
    }

    /** Writes a key and returns the index of the write. */
    long set(String key, String value) {
        Response response = sendToAny("PUT", key, "value=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
        if (response.status() >= 300) {
            throw new IllegalStateException("etcd refused to set " + key + ": " + response.body());
        }
        return response.index();
    }

    /** Returns the number of open watches on all members that respond. */
    long watchers() {
        long sum = 0;
        for (String endpoint : endpoints) {
            try {
                Matcher watchers = WATCHERS.matcher(
                        send("GET", endpoint + "/v2/stats/store", "").body());
                sum += watchers.find() ? Long.parseLong(watchers.group(1)) : 0;
            } catch (IOException stopped) {
                // A stopped member has no watches.
            }
        }
        return sum;
    }

    private record Response(int status, String body, long index) {}

    private Response get(String key) {
        return sendToAny("GET", key, "");
    }

    private Response sendToAny(String method, String key, String form) {
        IOException last = new IOException("no endpoint");
        for (String endpoint : endpoints) {
            try {
                return send(method, endpoint + "/v2/keys" + key, form);
            } catch (IOException failed) {
                last = failed;
            }
        }
        throw new UncheckedIOException("none of " + endpoints + " responds: " + last.getMessage(), last);
    }

    private static Response send(String method, String url, String form) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(READ_MILLIS);
        connection.setRequestMethod(method);
        if (!form.isEmpty()) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
            try (OutputStream out = connection.getOutputStream()) {
                out.write(form.getBytes(StandardCharsets.US_ASCII));
            }
        }
        int status = connection.getResponseCode();
        try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String text = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
            return new Response(status, text, connection.getHeaderFieldLong("X-Etcd-Index", 0));
        }
    }
}
