package dev.pinwheel.etcd.tests.network;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wraps a blocking v2 or v3 client that reads and writes a single key. Each entry in {@link #KINDS} uses a different
 * key.
 */
record KeyClient(BiConsumer<String, Duration> writer, Supplier<String> reader, Runnable closer)
        implements AutoCloseable {
    static final List<String> KINDS = List.of("jdk", "apache", "okhttp", "jetty", "v2-apache", "v2-okhttp", "v2-jetty");

    static KeyClient of(String kind, Consumer<ClientBuilder<?, ?>> options) {
        String key = "/" + kind;
        if (kind.startsWith("v2-")) {
            EtcdV2Client.Builder builder = EtcdV2Client.builder().transport(kind.replace("v2-", ""));
            options.accept(builder.responseTimeout(Duration.ofMinutes(1)));
            EtcdV2Client v2 = builder.build();
            return new KeyClient(
                    (value, deadline) -> v2.withDeadline(deadline).keys().set(key, value),
                    () -> v2.keys().get(key).node().value(),
                    v2::close);
        }
        EtcdClient.Builder builder = EtcdClient.builder().transport(kind);
        options.accept(builder);
        EtcdClient v3 = builder.build();
        return new KeyClient(
                (value, deadline) -> v3.withDeadline(deadline).kv().put(key, value),
                () -> v3.kv().get(key).orElseThrow().value(),
                v3::close);
    }

    void put(String value) {
        put(value, Duration.ofMinutes(1));
    }

    void put(String value, Duration deadline) {
        writer.accept(value, deadline);
    }

    String get() {
        return reader.get();
    }

    @Override
    public void close() {
        closer.run();
    }
}
