package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the depths between etcd's default limit and the client's. */
class NestedTransactionsTest {
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    @Test
    void commit_atEtcdsLimit_isApplied() {
        assertThat(etcd.kv().commit(nested(128)).succeeded()).isTrue();
        assertThat(etcd.kv().get("deep")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {129, 256})
    void commit_aboveEtcdsLimit_isRejectedWithAShortMessage(int depth) {
        try (Lock lock = etcd.locks().acquire("lock")) {
            for (Kv kv : List.of(etcd.kv(), etcd.kv().exactlyOnce(), etcd.kv().guardedBy(lock))) {
                assertThatThrownBy(() -> kv.commit(nested(depth)))
                        .hasMessageContaining(
                                "transaction: when [] then [transaction: when [] then [transaction: ...]]")
                        .isInstanceOfSatisfying(RefusedException.class, refused -> {
                            assertThat(refused.reason()).isEqualTo(RefusedException.Reason.TOO_LARGE);
                            assertThat(refused.getMessage()).hasSizeLessThan(500);
                        });
            }
        }
    }

    private static Txn nested(int depth) {
        return Txn.when().then(depth == 1 ? Put.of("deep", "") : nested(depth - 1));
    }
}
