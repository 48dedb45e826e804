package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.tests.simulation.history.Journal.Holding;
import dev.pinwheel.etcd.tests.simulation.history.Journal.KeyLog;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lease.Session.State;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What workloads and faults record with {@link Journal#note}, for the rules to check. */
public final class Observations {

    /** The most pages that a long scan may need. */
    public static final int MAX_PAGES = 16;

    private Observations() {}

    /** A call of {@code awaitAvailable}, whose limit is the time that it was given. */
    public record AvailabilityWait(Call call) {}

    public record AvailabilityEvent(boolean isAvailable, Moment moment) {}

    /** A listener that was added to a running client. */
    public static final class OutageListener implements ClientListener {
        public final Call adding;
        public final List<AvailabilityEvent> reports = new ArrayList<>();
        public Moment removed = Moment.NEVER;
        private final Supplier<Moment> clock;

        public OutageListener(Supplier<Moment> clock, Call adding) {
            this.clock = clock;
            this.adding = adding;
        }

        @Override
        public void unavailable(Duration since, String reason) {
            reports.add(new AvailabilityEvent(false, clock.get()));
        }

        @Override
        public void available(Duration after) {
            reports.add(new AvailabilityEvent(true, clock.get()));
        }
    }

    /** One claim. Its writes are those of the key, and the holding has the fencing token. */
    public static final class ClaimLog {
        public final KeyLog key;
        public final List<Call> guarded = new ArrayList<>();
        public Optional<Holding> held = Optional.empty();
        public boolean isRefused;

        public ClaimLog(KeyLog key) {
            this.key = key;
        }

        @Override
        public String toString() {
            return key + held.map(holding -> ", " + holding).orElse("");
        }
    }

    /** A call with the limit of one page, which reads all entries of a range. */
    public record PagedRead(Call call, KeyRange range) {}

    /** A member has refused a read of a client, because its revision was compacted. */
    public record CompactedRead(String client, Duration time) {}

    /** A value that the application has asked to keep on a lease with this time to live. */
    public record RequestedTtl(String value, Duration ttl) {}

    /** What a lease has said about its time to live. */
    public record ReportedTtl(long id, Duration ttl) {}

    /** A call of {@code revoke} that has returned. */
    public record RevokedLease(long id, Moment moment) {}

    /** The recovery has waited for a login that a client sent before the faults ended. */
    public record PendingLogin(String client, Duration sentAt) {}

    /** A lock that was lost before the application could ask for its fencing token. */
    public record ImmediateLoss(Call opening, Duration ttl) {}

    /** One call of a listener. */
    public record MirrorCallback(Mirror.Changes changes, Moment moment) {}

    /** A listener, with the future that ends it. */
    public record MirrorListenerLog(
            Call opening, KeyRange range, List<MirrorCallback> calls, CompletableFuture<Void> end) {}

    /** A read without a quorum, and the highest revision that its thread had been told before. */
    public record SerializableRead(Call call, long seen, long revision) {}

    /** A request of a client, a probe, or a message on one of its streams. */
    public record RequestTime(String client, Duration time) {}

    /** A restore of a store that had this revision. */
    public record Restore(long before, boolean isBumped) {}

    /** A result of {@code state()}. */
    public record StateSample(State state, Moment moment) {}

    /** A session, with what the application has seen of it. */
    public static final class SessionRecord {
        public final Call opening;
        public final Duration ttl;
        public final List<KeyLog> keys = new ArrayList<>();
        public final List<StateSample> samples = new ArrayList<>();
        public final List<StateSample> heard = new ArrayList<>();
        public Moment closing = Moment.NEVER;

        public SessionRecord(Call opening, Duration ttl) {
            this.ttl = ttl;
            this.opening = opening;
        }

        @Override
        public String toString() {
            return "session opened by " + opening + ", listener received " + heard + ", closed: " + closing;
        }
    }

    /** A lease of which {@code detach} has said that it was handed over. */
    public record DetachedLease(long id, Call opening, Moment moment) {}

    /** Returns the entries of an application that has applied these calls. */
    public static List<KeyValue> entriesAfter(List<MirrorCallback> calls) {
        SortedMap<Bytes, KeyValue> entries = new TreeMap<>();
        calls.stream()
                .flatMap(call -> call.changes().keys().stream())
                .forEach(change -> entries.compute(
                        change.entry().keyBytes(),
                        (key, old) -> change instanceof KeyChange.Removed ? null : change.entry()));
        return List.copyOf(entries.values());
    }
}
