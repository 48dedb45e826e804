package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Purpose;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Creates states and inputs for testing the v2 watch state machine. Time starts at zero. */
final class Watches {
    static final URI A = URI.create("http://a:2379");
    static final String ID = "c1";

    private Watches() {}

    /** Returns the initial state of a watch. */
    static PollingState begin(String key, WatchOptions options) {
        return PollingState.of(new Scope(key, options.isRecursive()), options);
    }

    /** Returns a single-key watch in cluster {@link #ID} that has processed all changes up to {@code decided}. */
    static PollingState watch(String key, long decided) {
        return begin(key, WatchOptions.from(new WatchPosition(ApiVersion.V2, ID, decided)));
    }

    static PollingState recursive(String key, long decided) {
        return begin(key, WatchOptions.recursive().withFrom(new WatchPosition(ApiVersion.V2, ID, decided)));
    }

    static PollingState resyncing(String key, long decided) {
        return begin(
                key,
                WatchOptions.recursive()
                        .withFrom(new WatchPosition(ApiVersion.V2, ID, decided))
                        .withOnGap(OnGap.RESYNC));
    }

    /** Returns the watch's state after it opens a poll on a member whose store is at the given index. */
    static PollingState open(PollingState watch, long index) {
        PollingState open = watch.after(head(index)).state();
        assertThat(open.phase()).isInstanceOf(Phase.Waiting.class);
        return open;
    }

    static PollHead head(long index) {
        return head(index, ID);
    }

    static PollHead head(long index, String clusterId) {
        return new PollHead(A, clusterId, index, true, false, Duration.ZERO);
    }

    static PollEnd.Event set(String key, long index) {
        return new PollEnd.Event(Action.SET, file(key, index), Optional.empty());
    }

    static PollEnd.Event change(Action action, Node node, Node prevNode) {
        return new PollEnd.Event(action, node, Optional.of(prevNode));
    }

    static PollEnd.TimeUp timeUp() {
        return new PollEnd.TimeUp(Duration.ofSeconds(45));
    }

    static PollEnd.Refused refused(int code, long index) {
        return new PollEnd.Refused(error(code, index), ID, A);
    }

    static ErrorBody error(int code, long index) {
        return new ErrorBody(code, "refused", "", index);
    }

    static InvalidResponse invalidResponse() {
        return new InvalidResponse(A, 200, "a page", "", false, null);
    }

    static ReadEnd.Found found(long index, Node node) {
        return new ReadEnd.Found(A, ID, index, Optional.of(node));
    }

    static ReadEnd.Found nothing(long index) {
        return new ReadEnd.Found(A, ID, index, Optional.empty());
    }

    static Node file(String key, long modified) {
        return new Node(key, "v" + modified, false, List.of(), modified, modified, Optional.empty(), Optional.empty());
    }

    /** Returns a node as it appears in a delete event. */
    static Node removed(String key, long modified) {
        return new Node(key, "", false, List.of(), 1, modified, Optional.empty(), Optional.empty());
    }

    static Node dir(String key, long modified, Node... nodes) {
        return new Node(key, "", true, List.of(nodes), modified, modified, Optional.empty(), Optional.empty());
    }

    static void assertHandsOut(PollingStep step, long index) {
        assertThat(step.event().map(WatchEvent::index)).contains(index);
        assertThat(step.state().position()).isEqualTo(new WatchPosition(ApiVersion.V2, ID, index));
    }

    static void assertAsksAgain(PollingStep step, long index) {
        assertThat(step.event()).isEmpty();
        assertThat(step.state().phase()).isInstanceOf(Phase.Opening.class);
        assertThat(step.state().next()).as("waitIndex").isEqualTo(index);
    }

    /** Checks the next poll: its waitIndex, its endpoint, and how many attempts have failed in a row. */
    static void assertPolls(PollingState watch, long index, Target target, int failures) {
        assertThat(watch.phase())
                .isInstanceOfSatisfying(
                        Phase.Opening.class,
                        opening -> assertThat(opening.target()).isEqualTo(target));
        assertThat(watch.next()).as("waitIndex").isEqualTo(index);
        assertThat(watch.failures().count()).as("failures").isEqualTo(failures);
    }

    static void assertReads(PollingStep step, Purpose question) {
        assertThat(step.event()).isEmpty();
        assertThat(step.state().phase()).isEqualTo(new Phase.Reading(question));
    }
}
