package dev.pinwheel.etcd.tests.v3.kv;

import static dev.pinwheel.etcd.tests.v3.kv.LongRange.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests multi-page scans against real etcd (K5.2, K5.3). */
@Tag("real-etcd")
@Tag("slow")
class LongScansOnRealEtcdTest {

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.6", "3.7"})
    void eachTransport_withALogin_readsAllEntries(String version) {
        try (RealEtcdCommand server = RealEtcdCommand.start(version, "--auth")) {
            for (String transport : V3Clients.TRANSPORTS) {
                List<String> failures = new ArrayList<>();
                try (EtcdClient etcd = V3Clients.builder()
                        .transport(transport)
                        .endpoints(server.endpoints())
                        .credentials("root", "root")
                        .observer(_ -> result -> result.failedAttempts().forEach(one -> failures.add(one.toString())))
                        .build()) {
                    Kv kv = etcd.withNamespace(transport + "/").kv();
                    LongRange.write(kv, "v");

                    LongRange.assertScans(kv, ALL);
                    LongRange.assertScans(kv, ALL.limit(1400));
                    LongRange.assertScans(kv, ALL.modifiedBetween(1, Long.MAX_VALUE));
                    try (var mirror = kv.mirror(LongRange.KEYS)) {
                        LongRange.assertSame(
                                List.copyOf(mirror.entries()), kv.get(ALL).entries());
                    }
                    assertThat(failures).isEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @EachTransport
    void pagesThatAreCutOff_doNotDisturbOtherCalls(String transport) throws IOException {
        List<Object> failures = new CopyOnWriteArrayList<>();
        try (RealEtcd server = RealEtcd.startVersion("3.7", 1);
                EtcdClient etcd = V3Clients.builder()
                        .transport(transport)
                        .endpoints(server.endpoints())
                        .observer(_ -> result -> failures.addAll(result.failedAttempts()))
                        .build()) {
            LongRange.write(etcd.kv(), "vvv"); // This makes the first page of each scan 6 MB.
            CompletableFuture<Long> scans = etcd.async()
                    .call(client -> IntStream.range(0, 5)
                            .mapToLong(_ -> client.kv().scan(ALL).stream().count())
                            .sum());
            while (!scans.isDone()) {
                etcd.kv().put("other", "1");
            }

            assertThat(scans.join()).isEqualTo(5 * LongRange.SIZE);
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void memberStops_scanGoesOnAtItsRevision() throws IOException {
        try (RealEtcd cluster = RealEtcd.startVersion("3.7", 3)) {
            List<URI> answered = new ArrayList<>();
            try (EtcdClient etcd = V3Clients.withDefaultTimes()
                    .endpoints(cluster.endpoints())
                    .observer(_ -> result -> result.endpoint().ifPresent(answered::add))
                    .build()) {
                LongRange.write(etcd.kv(), "v");
                List<KeyValue> expected = etcd.kv().get(ALL).entries();
                Iterator<KeyValue> scan = etcd.kv().scan(ALL).iterator();
                List<KeyValue> entries = new ArrayList<>();
                IntStream.range(0, 251).forEach(_ -> entries.add(scan.next()));
                URI first = answered.get(answered.size() - 1);
                LongRange.write(etcd.kv(), "w");

                cluster.member(first).pause();
                scan.forEachRemaining(entries::add);

                LongRange.assertSame(entries, expected);
            }
        }
    }

    @Test
    void grpcProxy_passesAllPagesOn() throws IOException {
        try (RealEtcd server = RealEtcd.startVersion("3.7", 1);
                GrpcProxy proxy =
                        GrpcProxy.start(List.of(server.members().get(0).endpoint()));
                EtcdClient etcd = V3Clients.builder()
                        .endpoints(proxy.endpoint().toString())
                        .build()) {
            LongRange.write(etcd.kv(), "v");

            LongRange.assertScans(etcd.kv(), ALL);
        }
    }
}
