package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests writes that are guarded by a lock, when the lock is lost while the write is in flight (L4). */
@Tag("real-etcd")
@Tag("more-etcd")
class GuardedWritesTest {
    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    private final StepFaults faults = new StepFaults();

    @ParameterizedTest
    @CsvSource({"plain, a", "plain, b", "once, a", "once, b", "joined, a"})
    void oneOfTwoLocksIsLost_nothingIsWritten(String mode, String lost) {
        List<Function<Kv, Object>> writes = List.of(
                kv -> kv.put("key", "stale"),
                kv -> kv.putIfAbsent("key", "stale"),
                kv -> kv.commit(Txn.when(Condition.exists("key")).otherwise(Put.of("key", "stale"))));
        EtcdClient holder = SERVER.client();
        try (EtcdClient client = faults.client(SERVER.command())) {
            for (Function<Kv, Object> write : writes) {
                try (Lock a = holder.locks().acquire("a");
                        Lock b = holder.locks().acquire("b")) {
                    assertRefused(view(client, mode).guardedBy(a).guardedBy(b), lost, write);
                    assertThat(a.isHeld()).isEqualTo(lost.equals("b"));
                    assertThat(b.isHeld()).isEqualTo(lost.equals("a"));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"plain", "once"})
    void txnWithoutConditions_appliesNoBranch(String mode) {
        Txn txn = Txn.when().then(Put.of("key", "then")).otherwise(Put.of("key", "otherwise"));
        try (EtcdClient client = faults.client(SERVER.command());
                Lock a = SERVER.client().locks().acquire("a")) {
            assertRefused(view(client, mode).guardedBy(a), "a", kv -> kv.commit(txn));
        }
    }

    private static Kv view(EtcdClient client, String mode) {
        SERVER.client().kv().delete(Delete.prefix("team/"));
        Kv kv = client.withNamespace("team/").kv();
        return mode.equals("plain")
                ? kv
                : mode.equals("once") ? kv.exactlyOnce() : kv.exactlyOnce().joined();
    }

    private void assertRefused(Kv guarded, String lost, Function<Kv, Object> write) {
        Kv direct = SERVER.client().kv();
        faults.beforeNext(() -> direct.delete(Delete.prefix(lost + "/")));
        assertThatThrownBy(() -> write.apply(guarded))
                .isInstanceOfSatisfying(
                        LockLostException.class,
                        refused -> assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining("\"" + lost + "\"");
        assertThat(direct.get(Get.prefix("team/")).entries()).isEmpty();
    }
}
