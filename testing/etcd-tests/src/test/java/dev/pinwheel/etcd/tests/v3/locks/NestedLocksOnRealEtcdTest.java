package dev.pinwheel.etcd.tests.v3.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a nested lock of Go's {@code Mutex}, which also implements the Lock service that jetcd calls (L3.9). */
@Tag("real-etcd")
@Tag("more-etcd")
class NestedLocksOnRealEtcdTest {
    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @Test
    void outerLock_waitsForANestedLockOfEtcdctl() throws Exception {
        EtcdClient client = SERVER.client();
        Process etcdctl = Etcdctl.start(SERVER.command(), "lock", "--ttl=60", "space/service");
        try {
            assertThat(etcdctl.inputReader(UTF_8).readLine()).startsWith("space/service/");

            assertThat(client.locks().tryAcquire("space", Duration.ofMillis(50)))
                    .isEmpty();
            CompletableFuture<Lock> outer = client.async().locks().acquire("space");
            await().until(() -> client.kv().get(Get.prefix("space/")).count() == 2);
            assertThat(outer).isNotDone();
            etcdctl.toHandle().destroy(); // Unlike Process.destroy(), this leaves the pipes open while etcdctl unlocks.

            outer.get(20, TimeUnit.SECONDS).close();
        } finally {
            etcdctl.destroyForcibly();
            Etcdctl.revokeLeases(client);
        }
    }
}
