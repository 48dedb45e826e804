package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.junit.EmbeddedEtcdExtension;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Checks that the three example tests in docs/start/embedded.md fail with the buggy code and pass with the fixed code.
 */
// The second mistake ignores a future, and each test here invokes another test method that must fail.
@SuppressWarnings({"FutureReturnValueIgnored", "JUnitMethodInvoked"})
@Execution(ExecutionMode.CONCURRENT) // One test spends most of its time waiting for a timeout.
@Tag("slow")
class TypicalMistakesTest {
    @RegisterExtension
    final EmbeddedEtcdExtension extension = EmbeddedEtcdExtension.withMembers(3);

    private final Mistakes mistakes = new Mistakes() {};

    @Test
    void repeatedIncrement_failsItsTest(EmbeddedEtcd cluster) {
        assertThatThrownBy(() -> mistakes.lostResponse_countsOneVisit(cluster))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Optional[3]");
    }

    @Test
    void ignoredGap_failsItsTest(EmbeddedEtcd cluster) {
        assertThatThrownBy(() -> mistakes.gap_hidesNoChange(cluster))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("TimeoutException");
    }

    @Test
    void unguardedWrite_failsItsTest(EmbeddedEtcd cluster) {
        assertThatThrownBy(() -> mistakes.lostLock_publishesNothing(cluster))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Expecting code to raise a throwable");
    }

    private static EtcdClient connect(EmbeddedEtcd cluster) {
        return V3Clients.builder().endpoints(cluster.endpoints()).build();
    }

    abstract static class Mistakes {
        // repeated increment begins
        @Test
        void lostResponse_countsOneVisit(EmbeddedEtcd cluster) {
            try (EtcdClient etcd = connect(cluster)) {
                countVisit(etcd.kv());
                Requests commits = Requests.path("/etcdserverpb.KV/Txn");
                cluster.faults().next(1).matching(commits).inject(Fault.resetAfterApplying());
                countVisit(etcd.kv());
                assertThat(etcd.kv().get("visits").map(KeyValue::value)).contains("2");
            }
        }

        void countVisit(Kv kv) {
            try {
                increment(kv);
            } catch (EtcdException failed) {
                increment(kv); // Wrong: the first one may have been applied.
            }
        }

        void increment(Kv kv) {
            kv.transact(tx -> {
                long next = Long.parseLong(tx.get("visits").map(KeyValue::value).orElse("0")) + 1;
                tx.put("visits", Long.toString(next));
                return next;
            });
        }
        // repeated increment ends

        // ignored gap begins
        @Test
        void gap_hidesNoChange(EmbeddedEtcd cluster) {
            try (EtcdClient etcd = connect(cluster)) {
                CompletableFuture<String> color = new CompletableFuture<>();
                followColor(etcd.async().kv(), color::complete);
                cluster.loseWatchHistory(() -> etcd.kv().put("color", "green"));
                assertThat(color).succeedsWithin(Duration.ofSeconds(5)).isEqualTo("green");
            }
        }

        void followColor(AsyncKv kv, Consumer<String> paint) {
            // Wrong: a gap ends this watch, and nothing looks at its future.
            kv.watch(KeyRange.key("color"), WatchOptions.fromNow(), event -> {
                if (event instanceof WatchEvent.Put put) {
                    paint.accept(put.entry().value());
                }
            });
        }
        // ignored gap ends

        // unguarded write begins
        @Test
        void lostLock_publishesNothing(EmbeddedEtcd cluster) {
            try (EtcdClient etcd = connect(cluster);
                    Lock lock = etcd.locks().acquire("reporter")) {
                cluster.expireLeases();
                assertThatThrownBy(() -> publish(etcd.kv(), lock)).isInstanceOf(LockLostException.class);
                assertThat(etcd.kv().get("report")).isEmpty();
            }
        }

        void publish(Kv kv, Lock lock) {
            kv.put("report", "done"); // Wrong: another process may have the lock by now.
        }
        // unguarded write ends
    }

    @Nested
    class Corrected extends Mistakes {
        @Override
        // corrected increment begins
        void countVisit(Kv kv) {
            increment(kv.exactlyOnce());
        }
        // corrected increment ends

        @Override
        // corrected gap begins
        void followColor(AsyncKv kv, Consumer<String> paint) {
            kv.watch(KeyRange.key("color"), WatchOptions.fromNow().snapshotAfterGap(), event -> {
                if (event instanceof WatchEvent.Put put) {
                    paint.accept(put.entry().value());
                } else if (event instanceof WatchEvent.Snapshot snapshot) {
                    snapshot.entries().forEach(entry -> paint.accept(entry.value()));
                }
            });
        }
        // corrected gap ends

        @Override
        // corrected write begins
        void publish(Kv kv, Lock lock) {
            kv.guardedBy(lock).put("report", "done");
        }
        // corrected write ends
    }
}
