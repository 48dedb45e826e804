package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.internal.v3.wire.WatchResponse;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerWatchesTest {
    private static final int COUNT = 2_000;

    private final ProgressNotifications<Long> notifications = new ProgressNotifications<>();
    private final ServerWatches serverWatches = new ServerWatches(notifications, new WatchGroups(notifications));
    private long steps;

    /** Counts calls to {@code isCancelled()}, as a measure of work. Every third watch is cancelled. */
    private final class CountedWatch extends ServerWatch {
        @SuppressWarnings("NullAway") // The null constructor argument is never used in this test.
        CountedWatch(long number) {
            super(null, WatchOptions.fromNow(), FakeWatches.FIRST + number, 1, RequestMode.NORMAL, false);
        }

        @Override
        boolean isCancelled() {
            steps++;
            return (id() - FakeWatches.FIRST) % 3 == 0;
        }

        @Override
        WatchGroups.Remainder remainder() {
            return new WatchGroups.Remainder(Namespace.of(""), KeyRange.all(), true, true, false, 1);
        }
    }

    @ParameterizedTest // V2.10
    @ValueSource(booleans = {false, true})
    void manyWatches_areRequestedInOrderWithFewStepsForEach(boolean isProxy) throws MalformedMessageException {
        List<Long> requested = new ArrayList<>();
        for (int number = 0; number < COUNT; number++) {
            serverWatches.add(new CountedWatch(number));
            serverWatches.next().forEach(one -> requested.add(one.id()));
        }
        assertThat(requested).as("before the first response").hasSize(1);

        for (int answered = 0; answered < requested.size(); answered++) {
            serverWatches.onCreated(
                    WatchResponse.read(FakeWatches.created(isProxy ? answered : requested.get(answered), 1)));
            assertThat(serverWatches.isEmpty()).isFalse();
            serverWatches.next().forEach(one -> requested.add(one.id()));
        }

        assertThat(requested)
                .isEqualTo(LongStream.range(0, COUNT)
                        .filter(number -> number % 3 != 0)
                        .mapToObj(number -> FakeWatches.FIRST + number)
                        .toList());
        assertThat(steps).isLessThan(3L * COUNT);
    }
}
