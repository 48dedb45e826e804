package dev.pinwheel.etcd.tests.v3.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which keys under an election's prefix count as candidates. */
@Tag("real-etcd")
@Tag("more-etcd")
@SuppressWarnings("try") // The tests resign by closing the leadership inside its try block.
class ElectionDataTest {
    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @ParameterizedTest
    @ValueSource(strings = {"day-%d", "%d", "%x", "f%x/part", "%016x"})
    void manyKeys_beforeAndBetweenCandidates_areSkipped(String format) throws Exception {
        EtcdClient client = SERVER.client().withNamespace(format);
        Elections elections = client.elections();
        write(client, format, 0, 1_100);
        assertThat(elections.leader("e")).isEmpty();
        try (Leadership ann = client.async().elections().campaign("e", "ann").get(20, TimeUnit.SECONDS)) {
            write(client, format, 1_100, 2_200);
            CompletableFuture<Leadership> bob = client.async().elections().campaign("e", "bob");
            await().until(() -> client.kv().get(Get.prefix("e/").countOnly()).count() == 2_202);
            assertThat(elections.leader("e")).contains("ann");
            assertThat(bob).isNotDone();
            ann.close();
            try (Leadership _ = bob.get(20, TimeUnit.SECONDS)) {
                assertThat(elections.leader("e")).contains("bob");
            }
        }
    }

    @Test
    void keyNamedZeroWithoutALease_isNoCandidate() {
        EtcdClient client = SERVER.client();
        client.kv().put("zero/0", "data");
        List<Optional<String>> leaders = new CopyOnWriteArrayList<>();
        client.elections().observe("zero", leaders::add).close();
        assertThat(leaders).containsExactly(Optional.empty());
        assertThat(client.elections().leader("zero")).isEmpty();
    }

    @Test
    void dataAboveTheBodyLimit_isReadInSmallerPages() throws Exception {
        for (int i = 1; i <= 20; i++) {
            SERVER.client().kv().put("large/" + i, "x".repeat(20_000));
        }
        try (EtcdClient client = V3Clients.builder()
                        .endpoints(SERVER.command().endpoints())
                        .bodyLimit(100_000)
                        .build();
                Leadership _ =
                        client.async().elections().campaign("large", "ann").get(20, TimeUnit.SECONDS)) {
            assertThat(client.elections().leader("large")).contains("ann");
        }
    }

    @Test
    void leaderWithBinaryValue_isReportedWithReplacementCharacters() {
        EtcdClient client = SERVER.client();
        List<String> leaders = new CopyOnWriteArrayList<>();
        long lease = client.leases().grantOnce(Duration.ofMinutes(5));
        try (Leadership ann = client.elections().campaign("binary", "ann");
                Elections.Observation _ =
                        client.elections().observe("binary", leader -> leader.ifPresent(leaders::add))) {
            String key = "binary/" + Long.toHexString(lease);
            client.kv()
                    .put(Put.of(key, Bytes.of(new byte[] {'g', 'o', (byte) 0x90}))
                            .withLease(lease));
            ann.close();

            await().untilAsserted(() -> assertThat(leaders).containsExactly("ann", "go\ufffd"));
            assertThat(client.elections().leader("binary")).contains("go\ufffd");

            client.kv()
                    .put(Put.of(key, Bytes.of(new byte[] {'g', 'o', (byte) 0x91}))
                            .withLease(lease));
            await().untilAsserted(() -> assertThat(leaders).containsExactly("ann", "go\ufffd", "go\ufffd"));
        } finally {
            client.leases().revoke(lease);
        }
    }

    @ParameterizedTest // L3
    @CsvSource({"'', election/jobs", "app/election/, jobs"})
    void candidateOfNode_withDecimalLeaseId_leadsUntilItResigns(String namespace, String name) throws Exception {
        EtcdClient client = SERVER.client().withNamespace(namespace);
        List<String> leaders = new CopyOnWriteArrayList<>();
        long lease = client.leases().grantOnce(Duration.ofMinutes(5));
        client.kv().put(Put.of(name + "/" + lease, "node").withLease(lease));
        try (Elections.Observation _ = client.elections().observe(name, leader -> leader.ifPresent(leaders::add))) {
            CompletableFuture<Leadership> ann = client.async().elections().campaign(name, "ann");
            await().until(() ->
                    client.kv().get(Get.prefix(name + "/").countOnly()).count() == 2);
            assertThat(client.elections().leader(name)).contains("node");
            assertThat(ann).isNotDone();

            client.leases().revoke(lease);

            try (Leadership _ = ann.get(20, TimeUnit.SECONDS)) {
                await().untilAsserted(() -> assertThat(leaders).containsExactly("node", "ann"));
            }
        }
    }

    @ParameterizedTest // L3.8
    @ValueSource(strings = {"pod-1", "app-1", "0f3c-11", "Zürich", "10.0.0.1:80"})
    void candidateOfEtcdJava_refusesCampaignsUntilItLeaves(String id) {
        EtcdClient client = SERVER.client();
        long lease = client.leases().grantOnce(Duration.ofMinutes(5));
        try {
            client.kv().put(Put.of("ibm/" + id, id).withLease(lease));

            assertThatThrownBy(() -> client.elections().campaign("ibm", "ann").close())
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContainingAll("ibm/" + id, "etcd-java");
            assertThat(client.kv().get(Get.prefix("ibm/")).count()).isOne();
        } finally {
            client.leases().revoke(lease);
        }
        client.elections().campaign("ibm", "ann").close();
    }

    @Test // L3.8
    void candidateOfEtcdJava_ifYounger_waitsItsTurn() throws Exception {
        EtcdClient client = SERVER.client();
        long lease = client.leases().grantOnce(Duration.ofMinutes(5));
        try (Leadership ann = client.elections().campaign("young", "ann")) {
            CompletableFuture<Leadership> bob = client.async().elections().campaign("young", "bob");
            await().until(() -> client.kv().get(Get.prefix("young/")).count() == 2);
            client.kv().put(Put.of("young/pod-1", "pod-1").withLease(lease));

            ann.close();

            bob.get(20, TimeUnit.SECONDS).close();
        } finally {
            client.leases().revoke(lease);
        }
    }

    @Test // L3.8
    void candidateOfEtcdJava_behindAPageOfYoungerOnes_isFound() throws Exception {
        EtcdClient client = SERVER.client();
        long lease = client.leases().grantOnce(Duration.ofMinutes(5));
        try (Leadership ann = client.elections().campaign("many", "ann")) {
            client.kv().put(Put.of("many/pod-9", "other data").withLease(lease));
            CompletableFuture<Leadership> bob = client.async().elections().campaign("many", "bob");
            await().until(() -> client.kv().get(Get.prefix("many/")).count() == 3);
            // Turn the older key into a candidate only now, so that bob first sees it when he checks the queue again.
            client.kv().put(Put.of("many/pod-9", "pod-9").withLease(lease));
            for (int i = 100; i < 140; i++) {
                client.kv().put(Put.of("many/pod-" + i, "pod-" + i).withLease(lease));
            }

            ann.close();

            assertThatThrownBy(() -> bob.get(20, TimeUnit.SECONDS).close())
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("many/pod-9");
        } finally {
            client.leases().revoke(lease);
        }
    }

    @Test // L3.8
    void keysThatOnlyResembleACandidateOfEtcdJava_areIgnored() {
        EtcdClient client = SERVER.client();
        long lease = client.leases().grantOnce(Duration.ofMinutes(5));
        try {
            client.kv().put("alike/permanent", "permanent");
            client.kv().put(Put.of("alike/pod-1", "10.0.0.1").withLease(lease));
            client.kv().put(Put.of("alike/nested/pod-1", "pod-1").withLease(lease));

            try (Leadership _ = client.elections().campaign("alike", "ann")) {
                assertThat(client.elections().leader("alike")).contains("ann");
            }
        } finally {
            client.leases().revoke(lease);
        }
    }

    private static void write(EtcdClient client, String format, int from, int to) {
        client.kv()
                .putAll(IntStream.range(from, to)
                        .mapToObj(i -> Put.of("e/" + format.formatted(i), "data"))
                        .toList());
    }
}
