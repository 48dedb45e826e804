package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.GatewayCompaction;
import dev.pinwheel.etcd.tests.support.MemberFailure;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests watches and mirrors while members of a real cluster fail. */
@Tag("real-etcd")
@Tag("slow")
class WatchesUnderFaultsTest {
    @AutoClose
    private static RealEtcd etcd;

    @BeforeAll
    static void start() {
        etcd = RealEtcd.startWithNetwork(V3Clients.VERSION, 3);
    }

    private static EtcdClient client(String... endpoints) {
        return V3Clients.withDefaultTimes().endpoints(endpoints).build();
    }

    /** Returns all endpoints except the given one. */
    private static String[] others(URI endpoint) {
        return Stream.of(etcd.endpoints())
                .filter(other -> !other.equals(endpoint.toString()))
                .toArray(String[]::new);
    }

    @ParameterizedTest // V1, V3, V5
    @EnumSource(MemberFailure.class)
    @Tag("real-time")
    void watch_losesNothingAndLeavesTheMember(MemberFailure fault) throws Exception {
        String prefix = fault + "/";
        try (EtcdClient client = client(etcd.endpoints());
                EtcdClient writer = client(others(client.endpoints().get(0)));
                Watcher watcher = client.kv().watch(KeyRange.prefix(prefix));
                Mirror mirror = client.kv().mirror(KeyRange.prefix(prefix))) {
            // The watch stream is connected to the client's first endpoint.
            RealEtcd.Member victim = etcd.member(client.endpoints().get(0));
            AtomicBoolean isWriting = new AtomicBoolean(true);
            CompletableFuture<Integer> writes = writer.async().call(_ -> write(writer, prefix, isWriting));
            List<WatchEvent> events = new ArrayList<>();
            read(watcher, events, Duration.ofSeconds(1));

            fault.inject(victim);
            Duration silence = read(watcher, events, Duration.ofSeconds(6));
            fault.repair(victim);
            read(watcher, events, Duration.ofSeconds(2));
            isWriting.set(false);
            int acknowledged = writes.get();

            List<KeyValue> written =
                    new ArrayList<>(writer.kv().get(Get.prefix(prefix)).entries());
            written.sort(Comparator.comparingLong(KeyValue::modRevision));
            while (events.size() < written.size()) {
                events.add(watcher.next(Duration.ofSeconds(20)).orElseThrow());
            }
            System.out.printf(
                    "%s: %d acknowledged, %d written, silent for %d ms%n",
                    fault, acknowledged, written.size(), silence.toMillis());
            assertThat(events)
                    .extracting(event -> ((WatchEvent.Put) event).entry())
                    .containsExactlyElementsOf(written);
            assertThat(written).hasSizeGreaterThanOrEqualTo(acknowledged);
            Awaitility.await().untilAsserted(() -> assertThat(mirror.entries()).hasSameSizeAs(written));
            assertThat(silence).isLessThan(Duration.ofSeconds(4));
        }
    }

    @Test // V4
    void compactionWhileTheMemberSleeps_losesNothingSilently() throws InterruptedException {
        RealEtcd.Member sleeper = etcd.members().get(0);
        URI other = etcd.members().get(1).endpoint();
        try (EtcdClient writer = client(other.toString());
                EtcdClient client = client(sleeper.endpoint().toString());
                Watcher watcher = client.kv()
                        .watch(KeyRange.prefix("sleep/"), WatchOptions.fromNow().snapshotAfterGap())) {
            writer.kv().put("sleep/first", "1");
            assertThat(watcher.next()).isInstanceOf(WatchEvent.Put.class);
            sleeper.pause();
            Awaitility.await("a leader")
                    .ignoreExceptions()
                    .until(() -> writer.kv().put("sleep/awake", "1").header().revision() > 0);
            for (int i = 0; i < 20; i++) {
                writer.kv().put("sleep/" + i % 7, "" + i);
            }
            long last = writer.kv().delete(Delete.key("sleep/3")).header().revision();
            GatewayCompaction.compact(other, last);
            sleeper.resume();

            Map<String, String> seen = new TreeMap<>(Map.of("sleep/first", "1"));
            while (watcher.position().revision() < last) {
                watcher.next(Duration.ofMillis(100)).ifPresent(event -> apply(event, seen));
            }
            Map<String, String> expected = new TreeMap<>();
            writer.kv().get(Get.prefix("sleep/")).entries().forEach(one -> expected.put(one.key(), one.value()));
            assertThat(seen).isEqualTo(expected);
        }
    }

    private static void apply(WatchEvent event, Map<String, String> seen) {
        switch (event) {
            case WatchEvent.Put put -> seen.put(put.key(), put.entry().value());
            case WatchEvent.Delete delete -> seen.remove(delete.key());
            case WatchEvent.Snapshot snapshot -> {
                seen.clear();
                snapshot.entries().forEach(one -> seen.put(one.key(), one.value()));
            }
        }
    }

    private static int write(EtcdClient writer, String prefix, AtomicBoolean isWriting) {
        int acknowledged = 0;
        for (int i = 0; isWriting.get(); i++) {
            try {
                writer.kv().put(prefix + i, "" + i);
                acknowledged++;
            } catch (EtcdException unknown) {
                // Don't retry, because the write may have been applied.
            }
        }
        return acknowledged;
    }

    /** Reads events for the given duration, and returns the longest wait for an event. */
    private static Duration read(Watcher watcher, List<WatchEvent> events, Duration time) {
        long longest = 0;
        long last = System.nanoTime();
        long end = last + time.toNanos();
        for (long now = last; now < end; now = System.nanoTime()) {
            Optional<WatchEvent> next = watcher.next(Duration.ofNanos(end - now));
            longest = Math.max(longest, System.nanoTime() - last);
            last = System.nanoTime();
            next.ifPresent(events::add);
        }
        return Duration.ofNanos(longest);
    }
}
