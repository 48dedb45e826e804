package dev.pinwheel.etcd.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the client's shared threads do not inherit thread-locals from the caller that happens to start them. */
class InheritedThreadLocalsTest {
    private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

    @BeforeEach
    void logIn() {
        USER.set("alice");
    }

    @AfterEach
    void logOut() {
        USER.remove();
    }

    @Test
    void callback_hasNoUser_butAJobHasThatOfItsCaller() throws InterruptedException {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd =
                        V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            WatchOptions from = WatchOptions.from(etcd.kv().put("a", "1").position());
            CompletableFuture<String> inCallback = new CompletableFuture<>();
            CompletableFuture<?> watch =
                    etcd.async().kv().watch(KeyRange.key("a"), from, _ -> inCallback.complete(USER.get()));
            etcd.kv().put("a", "2");
            assertThat(inCallback.join()).isNull();
            watch.cancel(false);

            String inJob = etcd.locks().whileHeld("job", _ -> USER.get());
            assertThat(inJob).isEqualTo("alice");
        }
    }

    @Test
    void defaultThreadOfATransport_hasNoUser() {
        CompletableFuture<String> seen = new CompletableFuture<>();
        TransportConfig.builder()
                .build()
                .threads()
                .newThread(() -> seen.complete(USER.get()))
                .start();

        assertThat(seen.join()).isNull();
    }
}
