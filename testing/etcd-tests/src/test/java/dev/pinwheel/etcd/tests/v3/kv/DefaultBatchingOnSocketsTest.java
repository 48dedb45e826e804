package dev.pinwheel.etcd.tests.v3.kv;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tests.support.InterceptingTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that default batching doesn't change how gets fail, or what interceptors see (K8.3). */
class DefaultBatchingOnSocketsTest {
    private static final int GETS = 100;

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @Test
    void faultOnRange_hitsOnlyTheGetThatItMatches() {
        try (EtcdClient etcd =
                V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            awaitBatching(etcd);
            Injection fault = cluster.faults()
                    .next(1)
                    .matching(Requests.path("/etcdserverpb.KV/Range").withParameter("key", "k70"))
                    .inject(Fault.status(14, "etcdserver: request timed out"));

            Map<Integer, Throwable> failures = failures(etcd, "k70");

            assertThat(fault.hits()).isOne();
            assertThat(failures).containsOnlyKeys(70);
            assertThat(failures.get(70)).isInstanceOf(ClusterException.class);
        }
    }

    @Test
    void deniedKey_failsOnlyItsOwnGet() {
        try (EtcdClient root =
                V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            for (String user : List.of("root", "app")) {
                root.auth().roles().add(user);
                root.auth().users().add(user, "secret");
                root.auth().users().grant(user, user);
            }
            root.auth().roles().grant("app", PermissionType.READ, KeyRange.prefix("k"));
            root.auth().enable();
        }
        try (EtcdClient etcd = V3Clients.builder()
                .endpoints(cluster.endpoints())
                .credentials("app", "secret")
                .build()) {
            awaitBatching(etcd);

            Map<Integer, Throwable> failures = failures(etcd, "denied");

            assertThat(failures).containsOnlyKeys(70);
            assertThat(failures.get(70)).isInstanceOf(RefusedException.class).hasMessageContaining("get \"denied\"");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interceptor_seesEachGetWithItsCallersThreadLocal(boolean isWrapped) throws Exception {
        ThreadLocal<Integer> caller = new ThreadLocal<>();
        Queue<Integer> seen = new ConcurrentLinkedQueue<>();
        var transport = new OkHttpTransportFactory()
                .customize(okHttp -> okHttp.addInterceptor(chain -> {
                    if (chain.request().url().encodedPath().endsWith("/Range") && caller.get() != null) {
                        seen.add(caller.get());
                    }
                    return chain.proceed(chain.request());
                }));
        ExecutorService callers = Executors.newFixedThreadPool(32);
        try (EtcdClient etcd = V3Clients.builder()
                .endpoints(cluster.endpoints())
                .transport(isWrapped ? wrapped(transport) : transport)
                .build()) {
            List<Integer> numbers = IntStream.range(0, 20 * GETS).boxed().toList();

            callers.invokeAll(numbers.stream()
                    .map(number -> (Callable<Object>) () -> {
                        caller.set(number);
                        return etcd.kv().get("k");
                    })
                    .toList());

            assertThat(Set.copyOf(seen)).hasSameSizeAs(numbers);
        } finally {
            callers.shutdownNow();
        }
    }

    /** Wraps the transports, but does not delegate {@code runsApplicationCode}. */
    private static TransportFactory wrapped(TransportFactory factory) {
        return new InterceptingTransport(factory) {
            @Override
            protected void intercept(
                    Transport real,
                    HttpRequest request,
                    ResponseListener listener,
                    Consumer<ResponseListener> proceed) {
                proceed.accept(listener);
            }
        };
    }

    private void awaitBatching(EtcdClient etcd) {
        await().until(() -> {
            assertThat(failures(etcd, "k70")).isEmpty();
            return !cluster.journal()
                    .entries(Requests.path("/etcdserverpb.KV/Txn"))
                    .isEmpty();
        });
    }

    /** Runs concurrent gets, of which number 70 reads {@code key}, and returns the failures by number. */
    private static Map<Integer, Throwable> failures(EtcdClient etcd, String key) {
        var gets = IntStream.range(0, GETS)
                .mapToObj(i -> etcd.async().kv().get(i == 70 ? key : "k" + i))
                .toList();
        Map<Integer, Throwable> failures = new TreeMap<>();
        for (int i = 0; i < GETS; i++) {
            Throwable failure = gets.get(i).handle((_, thrown) -> thrown).join();
            if (failure != null) {
                failures.put(i, failure);
            }
        }
        return failures;
    }
}
