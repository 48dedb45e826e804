package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warning about a put that follows an open-ended deletion of its key (K3.11). */
class RewriteWarningTest {
    private static final Delete ALL = Delete.range(KeyRange.all());
    private static final Put PUT = Put.of("settings", "2");

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @AutoClose
    private final ClientLog log = new ClientLog();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void putAfterDeletion_isAppliedAndWarnsOncePerClient(boolean isOnce) {
        try (EtcdClient client = client()) {
            Kv kv = isOnce ? client.kv().exactlyOnce() : client.kv();

            assertThat(kv.commit(Txn.when().then(ALL, PUT)).succeeded()).isTrue();
            client.async().kv().commit(Txn.when().then(ALL, PUT)).join();

            assertThat(kv.get("settings")).isPresent();
            assertThat(warnings())
                    .singleElement()
                    .asString()
                    .contains("\"settings\"", "crashes", "Delete the ranges between");
        }
    }

    @Test
    void nestedPutInABranchThatDoesNotRun_warnsToo() {
        try (EtcdClient client = client()) {
            client.async()
                    .kv()
                    .commit(Txn.when().otherwise(ALL, Txn.when().then(PUT)))
                    .join();

            assertThat(warnings()).hasSize(1);
        }
    }

    @Test
    void harmlessTransactions_doNotWarn() {
        try (EtcdClient client = client()) {
            List<Txn> harmless = List.of(
                    Txn.when().then(PUT, ALL),
                    Txn.when().then(Txn.when().then(ALL).otherwise(PUT)),
                    Txn.when().then(Delete.prefix("visitors/"), PUT));
            assertThat(harmless).allMatch(txn -> client.kv().commit(txn).succeeded());
            assertThatThrownBy(() ->
                            client.withNamespace("n/").kv().commit(Txn.when().then(ALL, PUT)))
                    .isInstanceOf(RefusedException.class);

            assertThat(warnings()).isEmpty();
        }
    }

    private EtcdClient client() {
        return V3Clients.builder().endpoints(cluster.endpoints()).build();
    }

    private List<String> warnings() {
        return log.warningsContaining("open-ended");
    }
}
