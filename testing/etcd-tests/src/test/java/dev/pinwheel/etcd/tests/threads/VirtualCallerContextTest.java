package dev.pinwheel.etcd.tests.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application's code in a transport runs on the calling virtual thread, so that it sees its thread-locals. */
class VirtualCallerContextTest {
    private final List<Thread> seen = new CopyOnWriteArrayList<>();

    @Test
    void apacheInterceptor_runsOnTheCaller() {
        assertRunsOnCaller(EtcdV2Client.builder()
                .transport(new ApacheTransportFactory()
                        .customizeClassic(http -> http.addRequestInterceptorLast((_, _, _) -> recordThread()))));
    }

    @Test
    void okHttpInterceptor_runsOnTheCaller() {
        assertRunsOnCaller(EtcdV2Client.builder()
                .transport(new OkHttpTransportFactory()
                        .customize(http -> http.addInterceptor(chain -> {
                            recordThread();
                            return chain.proceed(chain.request());
                        }))));
    }

    @Test
    void jettyListener_runsOnTheCaller() {
        assertRunsOnCaller(EtcdV2Client.builder()
                .transport(new JettyTransportFactory()
                        .customize(http -> http.getRequestListeners().addQueuedListener(_ -> recordThread()))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"apache", "okhttp", "jetty"})
    void curlListener_runsOnTheCaller(String transport) {
        assertRunsOnCaller(EtcdV2Client.builder().transport(transport).curlListener(_ -> recordThread()));
    }

    private void recordThread() {
        seen.add(Thread.currentThread());
    }

    private void assertRunsOnCaller(EtcdV2Client.Builder builder) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdV2Client client =
                        Timeouts.steady(builder).endpoints(cluster.endpoints()).build()) {
            client.keys().set("/connected", "1");

            Runnable call = () -> {
                client.keys().set("/a", "1");
                assertThat(seen).contains(Thread.currentThread());
            };

            CompletableFuture.runAsync(call, Thread::startVirtualThread).join();
        }
    }
}
