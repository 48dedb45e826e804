package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.transport.okhttp.OkHttpFixtures.LONG_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.logging.HttpLoggingInterceptor;
import okhttp3.logging.HttpLoggingInterceptor.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Smoke tests for the v2 and v3 clients on this transport, against an embedded etcd member. */
class ClientTest {
    @AutoClose
    private final EmbeddedEtcd etcd =
            EmbeddedEtcd.builder().members(1).requestTimeout(LONG_TIMEOUT).start();

    @Test
    void v3OverGrpc_writesReadsAndWatches() throws Exception {
        try (EtcdClient client = configured(EtcdClient.builder()).build();
                Watcher watcher = client.kv().watch(KeyRange.prefix("key"), WatchOptions.fromSnapshot())) {
            assertThat(watcher.next(LONG_TIMEOUT)).containsInstanceOf(WatchEvent.Snapshot.class);

            client.kv().put("key", "value");

            assertThat(client.kv().get("key").orElseThrow().value()).isEqualTo("value");
            assertThat(client.async().kv().get("missing").get()).isEmpty();
            assertThat(watcher.next(LONG_TIMEOUT).orElseThrow())
                    .isInstanceOfSatisfying(
                            WatchEvent.Put.class,
                            put -> assertThat(put.entry().value()).isEqualTo("value"));
        }
    }

    @Test
    void loggerOfBodies_holdsUpNoWatch() {
        List<String> lines = new CopyOnWriteArrayList<>();
        HttpLoggingInterceptor logger = new HttpLoggingInterceptor(lines::add).setLevel(Level.BODY);
        try (EtcdClient client = configured(EtcdClient.builder())
                        .transport(new OkHttpTransportFactory().customize(okHttp -> okHttp.addInterceptor(logger)))
                        .build();
                Watcher watcher = client.kv().watch(KeyRange.prefix("key"))) {
            client.kv().put("key", "value");

            assertThat(watcher.next(LONG_TIMEOUT)).containsInstanceOf(WatchEvent.Put.class);
            // The logger must skip every response body. It buffers bodies in memory, and a snapshot would be too large.
            assertThat(lines)
                    .filteredOn(line -> line.startsWith("<-- END"))
                    .hasSizeGreaterThan(1)
                    .allMatch(line -> line.contains("encoded body omitted"));
        }
    }

    @Test
    void blockingV3Call_showsItsThreadLocalsToInterceptors() {
        ThreadLocal<String> tenant = ThreadLocal.withInitial(() -> "none");
        List<String> seen = new CopyOnWriteArrayList<>();
        Interceptor reading = chain -> {
            if (chain.request().url().encodedPath().endsWith("/Put")) {
                seen.add(tenant.get());
            }
            return chain.proceed(chain.request());
        };
        try (EtcdClient client = configured(EtcdClient.builder())
                .transport(new OkHttpTransportFactory()
                        .customize(okHttp -> okHttp.addInterceptor(reading).addNetworkInterceptor(reading)))
                .build()) {
            tenant.set("blue");

            client.kv().put("key", "value");

            assertThat(seen).containsExactly("blue", "blue");
        }
    }

    @Test
    void v2OverHttp1_writesAndReads() throws Exception {
        try (EtcdV2Client client = configured(EtcdV2Client.builder()).build()) {
            client.keys().set("/key", "value");

            assertThat(client.keys().get("/key").node().value()).isEqualTo("value");
            assertThat(client.async().keys().get("/key").get().node().value()).isEqualTo("value");
        }
    }

    @Test
    void v2Write_afterAGetOfAnInterceptor_succeeds() {
        try (RawServer tokens = RawServer.plain(answering(ok("secret")))) {
            Request forToken =
                    new Request.Builder().url(tokens.uri("/").toString()).build();
            Interceptor withToken = chain -> {
                String token = chain.proceed(forToken).body().string();
                return chain.proceed(
                        chain.request().newBuilder().header("Token", token).build());
            };
            try (EtcdV2Client client = configured(EtcdV2Client.builder())
                    .transport(new OkHttpTransportFactory().customize(okHttp -> okHttp.addInterceptor(withToken)))
                    .build()) {
                client.keys().set("/key", "value");

                assertThat(client.keys().get("/key").node().value()).isEqualTo("value");
            }
        }
    }

    private <B extends ClientBuilder<B, ?>> B configured(B builder) {
        return builder.endpoints(etcd.endpoints())
                .transport(new OkHttpTransportFactory())
                .transportOptions(options -> options.connectTimeout(LONG_TIMEOUT))
                .deadline(LONG_TIMEOUT.multipliedBy(2))
                .responseTimeout(LONG_TIMEOUT)
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO);
    }
}
