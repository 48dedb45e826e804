package dev.pinwheel.etcd.spring.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.cloud.client.ServiceInstance;

class KnownInstancesTest {
    private static final KeyValue A = entry("a", 1);
    private static final KeyValue B = entry("b", 2);

    private final List<String> warnings = new ArrayList<>();
    private final KnownInstances known = new KnownInstances(
            new EndpointFormat("s/", JsonParserFactory.getJsonParser()), Duration.ofNanos(30), warnings::add);

    @Test
    void keyDeleted_withoutOutage_leavesAtOnce() {
        assertThat(at(0, A, B)).containsExactly("a", "b");
        assertThat(at(1, B)).containsExactly("b");
    }

    @Test
    void keysExpired_afterOutage_stayForTheGrace() {
        at(0, A, B);
        known.outage(10);
        known.outage(100);

        assertThat(at(101)).containsExactly("a", "b");
        assertThat(at(129, entry("a", 3))).containsExactly("a", "b");
        assertThat(at(130, entry("a", 3))).containsExactly("a");
    }

    @Test
    void keyWrittenAfterOutage_thenDeleted_leavesAtOnce() {
        at(0, A, B);
        known.outage(10);
        known.update(List.of(entry("a", 3), entry("c", 4)));
        // The outage is reported again, because the mirror still looks stale for a moment after recovery.
        known.outage(11);

        assertThat(at(12)).containsExactly("b");
    }

    @Test
    void keyWrittenAndDeletedBetweenTwoUpdates_leavesAtOnce() {
        at(0, A, B);
        known.outage(10);

        known.written(entry("a", 3));

        assertThat(at(11)).containsExactly("b");
    }

    @Test
    void secondOutage_duringTheGrace_keepsOldAndNewInstances() {
        at(0, A);
        known.outage(10);
        at(11, B);
        known.outage(35);

        assertThat(at(64)).containsExactly("a", "b");
        assertThat(at(65)).isEmpty();
    }

    @Test
    void earlySecondOutage_keepsInstancesThatRegisteredAgain() {
        at(0, A);
        known.outage(10);
        known.update(List.of(entry("a", 3), B));
        long minuteLater = Duration.ofMinutes(1).toNanos();
        known.outage(minuteLater);

        assertThat(at(minuteLater + 1)).containsExactly("a", "b");
    }

    @Test
    void unreadableValue_writtenAgain_warnsOnceWithoutTheValue() {
        at(0, A, B);

        assertThat(at(1, KeyValue.of("s/shop/a", "hidden"), B)).containsExactly("b");
        assertThat(at(2, KeyValue.of("s/shop/a", "hidden too"), B)).containsExactly("b");
        assertThat(warnings).singleElement().asString().contains("s/shop/a").doesNotContain("hidden");
    }

    private List<String> at(long time, KeyValue... entries) {
        known.noOutage(time);
        return known.update(List.of(entries)).getOrDefault("shop", List.of()).stream()
                .map(ServiceInstance::getHost)
                .toList();
    }

    private static KeyValue entry(String host, long revision) {
        Bytes value = Bytes.utf8("{\"Addr\":\"" + host + ":80\"}");
        return new KeyValue(Bytes.utf8("s/shop/" + host), value, revision, revision, 1, 0);
    }
}
