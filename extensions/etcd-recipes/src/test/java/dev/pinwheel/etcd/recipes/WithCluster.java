package dev.pinwheel.etcd.recipes;

import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Starts an embedded cluster for each test, with two clients that simulate separate processes. */
@Timeout(60)
abstract class WithCluster {
    /** A generous timeout that should only expire if something hangs. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    static final Requests TRANSACTIONS = Requests.path("/etcdserverpb.KV/Txn");

    final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    final List<String> lostLocks = new CopyOnWriteArrayList<>();
    final List<Throwable> failedCallbacks = new CopyOnWriteArrayList<>();
    final EtcdClient etcd = connect();
    final EtcdClient other = connect();
    final Recipes recipes = Recipes.of(etcd);
    final Recipes others = Recipes.of(other);
    final ExecutorService threads = Executors.newCachedThreadPool();

    private EtcdClient connect() {
        return EtcdClient.builder()
                .endpoints(cluster.endpoints())
                .deadline(LIMIT)
                .responseTimeout(LIMIT)
                .livenessProbeAfter(Duration.ZERO)
                .listener(new ClientListener() {
                    @Override
                    public void lockLost(String name, String reason) {
                        lostLocks.add(name);
                    }

                    @Override
                    public void callbackFailed(Throwable failure) {
                        failedCallbacks.add(failure);
                    }
                })
                .build();
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        etcd.close();
        other.close();
        cluster.close();
    }

    List<KeyValue> entries(String prefix) {
        return other.kv().get(Get.prefix(prefix)).entries();
    }

    void awaitKeys(String prefix, int count) {
        eventually(() -> entries(prefix).size() == count);
    }

    static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(LIMIT).until(condition);
    }

    static void untilInterrupted() throws InterruptedException {
        new CountDownLatch(1).await();
    }
}
