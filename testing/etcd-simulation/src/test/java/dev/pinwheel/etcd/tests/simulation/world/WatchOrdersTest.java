package dev.pinwheel.etcd.tests.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that simulated watch streams with random delays produce exactly the message orderings that etcd can produce.
 */
@Tag("slow")
class WatchOrdersTest {
    private static final int SEEDS = 100;
    private static final long ALL = -1;

    private record Message(
            long id,
            long header,
            boolean isCreated,
            boolean isCanceled,
            long compaction,
            boolean isFragment,
            List<Long> events) {
        static Message of(ProtoMessage message) {
            return new Message(
                    message.number(2),
                    message.message(1).number(3),
                    message.flag(3),
                    message.flag(4),
                    message.number(5),
                    message.flag(7),
                    message.messages(11).stream()
                            .map(event -> event.message(2).number(3))
                            .toList());
        }

        boolean isProgress() {
            return !isCreated && !isCanceled && events.isEmpty();
        }

        boolean hasEventUpTo(long revision) {
            return !events.isEmpty() && events.get(0) <= revision;
        }
    }

    @Test
    void roughStreams_showTheRareOrders() {
        Set<String> seen = new HashSet<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            List<Message> messages = stream(seed, EtcdVersion.V3_6);
            seen.addAll(orders(messages));
            for (long id = 1; id <= 3; id++) {
                assertComplete(messages, id);
            }
        }
        assertThat(seen)
                .containsExactlyInAnyOrder(
                        "progress, then older events of a later watch",
                        "created, then progress, then older events",
                        "events, then older events of another watch",
                        "compacted",
                        "compacted twice",
                        "canceled before the last events",
                        "fragment",
                        "progress of one watch");
    }

    @Test
    void oldVersion_reportsProgressBeforeEventsAndRepeatsSome() {
        Set<String> seen = new HashSet<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            seen.addAll(orders(stream(seed, EtcdVersion.V3_4)));
        }
        assertThat(seen).contains("progress, then older events of the first watch", "event twice");
    }

    @ParameterizedTest
    @CsvSource({"V3_4, 1", "V3_5, 1", "V3_6, 0"})
    void progressRequest_whileWatchIsBehind_isAnsweredByOldVersions(EtcdVersion version, int answers) {
        World.run(WorldOptions.of(1).withVersion(version), world -> {
            world.cluster().put("key", "value");
            world.settle();
            RawCall stream = RawCall.stream(world, 0, "Watch/Watch");
            stream.send(request ->
                    request.message(1, create -> create.text(1, "key").number(3, 2)));
            stream.send(request -> request.message(3, _ -> {}));
            world.sleep(Duration.ofSeconds(1));

            List<Message> messages = stream.messages().stream().map(Message::of).toList();
            assertThat(messages).filteredOn(Message::isProgress).hasSize(answers);
            assertThat(messages.get(messages.size() - 1).isProgress()).isEqualTo(version == EtcdVersion.V3_5);
        });
    }

    /**
     * Returns all responses from a stream with three watches that start at the first write. The scenario writes keys
     * and requests progress while it creates the watches, then cancels the first one.
     */
    private static List<Message> stream(long seed, EtcdVersion version) {
        List<Message> messages = new ArrayList<>();
        World.run(WorldOptions.of(seed).withVersion(version).withRoughWatches(true), world -> {
            RawCall stream = RawCall.stream(world, 0, "Watch/Watch");
            for (int round = 1; round <= 3; round++) {
                long id = round;
                stream.send(request -> request.message(
                        1,
                        create -> create.text(1, "key")
                                .number(3, 2)
                                .flag(4, true)
                                .number(7, id)
                                .flag(8, true)));
                stream.send(request -> request.message(3, _ -> {}));
                for (int i = 0; i < 3; i++) {
                    world.sleep(Duration.ofMillis(world.random().nextInt(150)));
                    world.cluster().put("key", "value");
                }
                world.sleep(Duration.ofMillis(2));
                stream.send(request -> request.message(3, _ -> {}));
            }
            stream.send(request -> request.message(2, cancel -> cancel.number(1, 1)));
            if (seed % 2 == 0) {
                world.cluster().compact();
            }
            world.sleep(Duration.ofSeconds(10));
            stream.messages().stream().map(Message::of).forEach(messages::add);
        });
        return messages;
    }

    private static void assertComplete(List<Message> all, long id) {
        List<Message> own = all.stream().filter(message -> message.id() == id).toList();
        List<Long> events =
                own.stream().flatMap(message -> message.events().stream()).toList();
        long end = own.stream().anyMatch(Message::isCanceled) ? 2L + events.size() : 11;

        assertThat(own.get(0).isCreated()).isTrue();
        assertThat(events).isEqualTo(LongStream.range(2, end).boxed().toList());
    }

    private static Set<String> orders(List<Message> messages) {
        Set<String> orders = new HashSet<>();
        for (int i = 0; i < messages.size(); i++) {
            Message first = messages.get(i);
            List<Message> before = messages.subList(0, i);
            for (Message later : messages.subList(i + 1, messages.size())) {
                boolean wasCreated = before.stream().anyMatch(one -> one.isCreated() && one.id() == later.id());
                boolean isSameWatch = first.id() == later.id();
                if (first.isProgress() && (first.id() == ALL || isSameWatch) && later.hasEventUpTo(first.header())) {
                    orders.add(
                            !wasCreated
                                    ? "progress, then older events of a later watch"
                                    : later.id() == 1
                                            ? "progress, then older events of the first watch"
                                            : "created, then progress, then older events");
                } else if (!first.events().isEmpty()
                        && later.hasEventUpTo(first.events().get(0))) {
                    orders.add(isSameWatch ? "event twice" : "events, then older events of another watch");
                } else if (first.compaction() > 0) {
                    orders.add(isSameWatch && later.compaction() > 0 ? "compacted twice" : "compacted");
                }
            }
            if (first.isFragment()) {
                orders.add("fragment");
            } else if (first.isProgress() && first.id() != ALL) {
                orders.add("progress of one watch");
            } else if (first.isCanceled()
                    && first.compaction() == 0
                    && before.stream()
                            .noneMatch(one ->
                                    one.id() == first.id() && one.events().contains(first.header()))) {
                orders.add("canceled before the last events");
            }
        }
        return orders;
    }
}
