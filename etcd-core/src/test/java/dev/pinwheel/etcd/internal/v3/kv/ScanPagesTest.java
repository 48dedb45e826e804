package dev.pinwheel.etcd.internal.v3.kv;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Scan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests paged scans with large values or lagging members (K5.2). */
class ScanPagesTest {
    private static final Get ALL = Get.prefix("key");
    private static final String FUTURE = "etcdserver: mvcc: required revision is a future revision";

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final List<Integer> failedAttemptsOfCalls = new ArrayList<>();
    private final EtcdClient client = etcd.builder()
            .observer(_ ->
                    result -> failedAttemptsOfCalls.add(result.failedAttempts().size()))
            .build();

    @AfterEach
    void close() {
        client.close();
    }

    private void write(int small, int large) {
        String value = "v".repeat(240_000);
        client.kv()
                .putAll(IntStream.range(0, small + large)
                        .mapToObj(i -> Put.of("key" + (10_000 + i), i < small ? "v" : value))
                        .toList());
    }

    private long reads() {
        return etcd.transport().sent().stream()
                .filter(request -> request.uri().getPath().endsWith("/Range"))
                .count();
    }

    private void lag() {
        etcd.transport()
                .onAny(request -> request.headers().first("hasleader").isPresent()
                        ? etcd.answer(request)
                        : grpcError(11, FUTURE));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3000})
    @Tag("slow")
    void largeValues_alsoAfterSmallOnes_comeInSmallPages(int small) {
        write(small, 30);
        Map<Integer, Integer> bytesOfPages = new HashMap<>();
        int entries = 0;

        for (KeyValue entry : client.kv().scan(ALL)) {
            bytesOfPages.merge(failedAttemptsOfCalls.size(), entry.valueBytes().length(), Integer::sum);
            entries++;
        }

        assertThat(entries).isEqualTo(small + 30);
        assertThat(bytesOfPages.values()).allMatch(bytes -> bytes <= 3 << 20);
        assertThat(failedAttemptsOfCalls).containsOnly(0);
        assertThat(reads() - bytesOfPages.size())
                .as("pages that were too large")
                .isLessThan(10);
    }

    @Test
    void proxyThatRefusesTheResponse_getsSmallerPages() {
        write(300, 0);
        etcd.then(_ -> grpcError(8, "grpc: received message larger than max (5000000 vs. 4194304)"));

        assertThat(client.kv().scan(ALL).stream().count()).isEqualTo(300);
    }

    @ParameterizedTest
    @CsvSource({"false, Scan again", "true, Use a more recent revision"})
    void compactionBetweenPages_adviceDependsOnWhoChoseTheRevision(boolean isRevisionGiven, String advice) {
        write(300, 0);
        long revision = isRevisionGiven ? client.kv().get(ALL.countOnly()).revision() : 0;
        Scan scan = client.kv().scan(ALL.atRevision(revision));
        etcd.then(_ -> grpcError(11, "etcdserver: mvcc: required revision has been compacted"));

        assertThatThrownBy(() -> scan.forEach(_ -> {}))
                .hasMessageContaining("revision has been compacted")
                .hasMessageEndingWith(". " + advice)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(RefusedException.Reason.COMPACTED));
    }

    @Test
    void serializableScan_ofAnOldRevision_survivesALaggingMember() {
        write(300, 0);
        long revision = client.kv().get(ALL.countOnly()).revision();
        lag();

        assertThat(client.kv().scan(ALL.serializable().atRevision(revision)).stream())
                .hasSize(300);
    }

    @Test
    void serializableScan_atAMemberThatLags_readsWithAQuorum() {
        write(300, 0);
        Scan scan = client.kv().scan(ALL.serializable());
        lag();

        assertThat(scan.stream().count()).isEqualTo(300);

        // Now even linearizable reads fail, as they would after a restore from backup.
        etcd.transport().onAny(_ -> grpcError(11, FUTURE));
        assertThatThrownBy(() -> scan.forEach(_ -> {})).isInstanceOf(RefusedException.class);
    }
}
