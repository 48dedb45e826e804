package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.tests.support.GrpcProxy;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests watches through {@code etcd grpc-proxy}. The proxy coalesces watches on the same range, and reports neither the
 * cluster ID nor watch progress.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class WatchesThroughProxyTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @AutoClose
    private static GrpcProxy proxy;

    private EtcdClient client;

    @BeforeAll
    static void start() {
        assumeFalse(
                EtcdVersions.releaseOf(EtcdVersions.V3).matches("3\\.4\\.(\\d|1[0-8])"),
                "a progress request crashes the proxy of etcd 3.4.18 and earlier");
        proxy = GrpcProxy.start(SERVER.command().endpoints());
    }

    @BeforeEach
    void connect() {
        client = V3Clients.builder().endpoints(proxy.endpoint().toString()).build();
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static String value(Watcher watcher) {
        return ((WatchEvent.Put) watcher.next(SOON).orElseThrow()).entry().value();
    }

    @Test // V5.11
    void quietMirror_afterACompaction_catchesUpWithoutAGap() {
        Kv direct = SERVER.client().kv();
        try (ClientLog log = new ClientLog();
                Mirror mirror = client.kv().mirror(KeyRange.prefix("unchanged/"))) {
            mirror.await(direct.put("unchanged/a", "1").position());
            List<KeyValue> before = mirror.entries();
            direct.put("elsewhere", "1");
            WatchPosition compacted = direct.put("elsewhere", "2").position();
            SERVER.client().maintenance().compact(compacted.revision());

            mirror.await(compacted);

            assertThat(mirror.entries()).isSameAs(before);
            mirror.await(direct.put("unchanged/a", "2").position());
            assertThat(mirror.entries()).map(KeyValue::value).containsExactly("2");
            assertThat(log.lines()).noneMatch(line -> line.contains("unchanged/"));
        }
    }

    @Test // V1, V4
    void laterWatchesOfARange_haveNoGap() {
        Kv direct = SERVER.client().kv();
        try (Watcher first = client.kv().watch(KeyRange.prefix("same/"))) {
            direct.put("same/a", "1");
            assertThat(value(first)).isEqualTo("1");
            try (Watcher second = client.kv().watch(KeyRange.prefix("same/"))) {
                direct.put("same/a", "2");
                assertThat(List.of(value(first), value(second))).containsOnly("2");
            }
        }
    }

    @Test // V1
    void watchesThatBeginTogether_getTheirOwnChanges() {
        Kv direct = SERVER.client().kv();
        for (int round = 0; round < 5; round++) {
            long before = direct.put("together", "").header().revision();
            List<Watcher> watchers = new ArrayList<>();
            try {
                for (int i = 0; i < 40; i++) {
                    direct.put("together/" + i, round + "/" + i);
                    watchers.add(client.kv().watch(KeyRange.key("together/" + i), WatchOptions.after(before)));
                }
                for (int i = 0; i < watchers.size(); i++) {
                    assertThat(value(watchers.get(i))).isEqualTo(round + "/" + i);
                }
            } finally {
                watchers.forEach(Watcher::close);
            }
        }
    }

    @ParameterizedTest // V1: etcd sends 1,000 revisions per batch. The proxy merges the watches after the first batch.
    @ValueSource(booleans = {true, false})
    void watchThatCatchesUpBesideAnother_getsEveryChange(boolean wantsPuts) {
        String key = "long/" + wantsPuts;
        Kv direct = SERVER.client().kv();
        long before = direct.put(key, "").header().revision();
        for (int round = 0; round < 11; round++) {
            Stream.generate(() -> SERVER.client().async().kv().put(key, "old"))
                    .limit(100)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        long deleted = direct.delete(Delete.key(key)).header().revision();
        WatchOptions options = WatchOptions.after(before);
        try (Watcher present = client.kv().watch(KeyRange.key(key))) {
            direct.put(key, "new");
            assertThat(value(present)).isEqualTo("new");
            try (Watcher late = client.kv().watch(KeyRange.key(key), wantsPuts ? options : options.withoutPuts())) {
                for (long revision = wantsPuts ? before + 1 : deleted; revision <= deleted; revision++) {
                    assertThat(late.next(SOON).map(event -> event.position().revision()))
                            .contains(revision);
                }
            }
        }
    }

    @Test // V5
    void mirror_reachesChangesElsewhere() {
        try (Mirror mirror = client.kv().mirror(KeyRange.prefix("mirror/"))) {
            mirror.await(SERVER.client().kv().put("mirror/a", "1").position());
            assertThat(mirror.entries()).hasSize(1);
            mirror.await(SERVER.client().kv().put("elsewhere", "1").position());
        }
    }

    @Test // C1, C8
    void sync_saysThatThereAreNoMembers() {
        assertThatThrownBy(client::sync).isInstanceOf(InvalidResponseException.class);
    }
}
