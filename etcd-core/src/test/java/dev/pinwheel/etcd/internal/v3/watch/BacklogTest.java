package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how the events buffered by different watches count toward the client's shared memory limit. */
class BacklogTest {
    private static final Bytes VALUE = Bytes.utf8("v".repeat(1_000_000));
    private static final WatchPosition POSITION = new WatchPosition(WatchPosition.ApiVersion.V3, "", 2);

    private final WaitingBytes all = new WaitingBytes();
    private final List<Backlog> backlogs = Stream.generate(
                    () -> new Backlog(new Ignoring(), POSITION, () -> {}, all, new SystemRuntime()))
            .limit(70)
            .toList();

    @Test
    void sharedEntries_countOnceUntilTheLastBacklogHasDeliveredThem() {
        WatchEvent put = new WatchEvent.Put(entry(), Optional.of(entry()), POSITION);
        backlogs.forEach(backlog -> backlog.add(put));
        assertThat(all.total()).isBetween(2_000_000L, 2_100_000L);

        backlogs.subList(0, 69).forEach(Backlog::clear);
        assertThat(all.total()).isBetween(2_000_000L, 2_001_000L);

        backlogs.get(69).request(1);
        backlogs.get(69).deliver(POSITION);
        assertThat(all.total()).isZero();
    }

    @Test
    void equalEntriesOfDifferentResponses_fillAllBacklogs() {
        backlogs.forEach(backlog -> backlog.add(new WatchEvent.Put(entry(), Optional.empty(), POSITION)));

        assertThat(backlogs).allMatch(Backlog::isFull);
    }

    @Test // V2.6
    void limitForAll_pausesThoseThatHoldTheMemory() {
        List<Backlog> stalled = backlogs.subList(0, 10);
        for (Backlog backlog : stalled) {
            while (!backlog.isFull()) {
                backlog.add(new WatchEvent.Put(entry(), Optional.empty(), POSITION));
            }
        }
        Backlog fast = backlogs.get(10);
        fast.add(new WatchEvent.Put(KeyValue.of("key", "small"), Optional.empty(), POSITION));

        assertThat(fast.isFull()).isFalse();
        assertThat(stalled).allMatch(Backlog::isFull);
    }

    private static KeyValue entry() {
        return new KeyValue(Bytes.utf8("key"), VALUE, 2, 2, 1, 0);
    }

    private static final class Ignoring implements Source.Listener<WatchEvent> {
        @Override
        public void event(WatchEvent event) {}

        @Override
        public void ended(Supplier<RuntimeException> reason) {}
    }
}
