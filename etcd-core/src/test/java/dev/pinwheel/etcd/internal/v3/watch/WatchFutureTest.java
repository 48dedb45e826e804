package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the future returned by a callback-based watch. */
class WatchFutureTest {
    @Test // TC6
    void derivedFutureIsCancelledBeforeTheSubscription_endsTheWatch() {
        try (EtcdClient client =
                new ScriptedEtcd().builder().callbackExecutor(_ -> {}).build()) {
            CompletableFuture<Void> watch =
                    client.async().kv().watch(KeyRange.prefix("a"), WatchOptions.fromNow(), _ -> {});

            watch.exceptionally(_ -> null).cancel(false);

            assertThat(watch).isCancelled();
        }
    }
}
