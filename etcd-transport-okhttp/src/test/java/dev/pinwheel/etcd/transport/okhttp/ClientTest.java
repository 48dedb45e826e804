package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.testing.transport.SharedClientTests;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.logging.HttpLoggingInterceptor;
import okhttp3.logging.HttpLoggingInterceptor.Level;
import org.junit.jupiter.api.Test;

/** Adds tests of OkHttp's interceptors to the shared smoke tests. */
class ClientTest extends SharedClientTests {
    ClientTest() {
        super(new OkHttpTransportFactory());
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
}
