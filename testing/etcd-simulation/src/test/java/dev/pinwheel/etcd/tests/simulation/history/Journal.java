package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Records everything that the applications did and observed during a run, for the checker to verify afterwards. */
public final class Journal {

    public final List<Call> calls = new ArrayList<>();
    /** The locks, election leaderships and kept-alive leases that the applications held. */
    public final List<Holding> holdings = new ArrayList<>();

    /** Everything in {@code holdings}, plus exclusive keys and the locks, permits and shards held through recipes. */
    public final List<Holding> allHoldings = new ArrayList<>();

    public final List<KeyLog> registrations = new ArrayList<>();
    public final List<DeliveryLog> watches = new ArrayList<>();
    public final List<ObservedValues> observedValues = new ArrayList<>();

    /** The leases that the applications have asked to revoke, with the time of the request. */
    public final Map<Long, Moment> revoked = new HashMap<>();

    /** When each client sent its requests, excluding probes. Recording stops when the faults are healed. */
    public final Map<String, List<Duration>> requests = new HashMap<>();

    public final Map<String, Moment> closings = new HashMap<>();
    public final Map<String, ClientSettings> settings = new HashMap<>();

    /** Uncaught exceptions from any thread. */
    public final List<Throwable> uncaught = new ArrayList<>();

    public final List<String> remainingResources = new ArrayList<>();

    public final List<Disturbance> disturbances = new ArrayList<>();

    /** Whether the cluster or the network has failed in any way. */
    public boolean hadDisruption;

    /** The number of members that a client can choose from when it sends a request. */
    public int targets = 1;

    public boolean hasSeveralEndpoints;
    public boolean needsLogin;

    /** When the cluster was last restored from a backup. */
    public Moment restored = Moment.NEVER;

    /** How long a busy machine may have stalled a thread. This is zero in virtual time. */
    public Duration slack = Duration.ZERO;

    /** When the temporary faults were healed. */
    public Moment healed = Moment.NEVER;

    /** When the recovery period ended. From then on, calls must succeed. */
    public Moment recovered = Moment.NEVER;

    /** When the clients finished their post-recovery writes. Open watches and mirrors must see these writes soon. */
    public Moment current = Moment.NEVER;

    /** When the applications started closing their remaining locks, watches and other resources. */
    public Moment releasing = Moment.NEVER;

    /** When the grace period for releasing resources ended, just before the clients themselves were closed. */
    public Moment released = Moment.NEVER;

    private final List<Object> notes = new ArrayList<>();

    /** Records a workload's observation for the rules to check, and returns it. */
    public <T> T note(T note) {
        notes.add(note);
        return note;
    }

    /** Returns the notes of the given type, in the order they were recorded. */
    public <T> List<T> notes(Class<T> type) {
        return notes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public void disturb(Disturbance.Kind kind, String client, Duration from, Duration to) {
        disturbances.add(new Disturbance(kind, kind.name(), client, from, to));
    }

    /** Returns whether the clients have several endpoints and the only fault so far is one failed member. */
    public boolean hasOnlyFaultOfMember() {
        return hasSeveralEndpoints
                && disturbances.stream().anyMatch(one -> one.kind() == Disturbance.Kind.FAULTY_MEMBER)
                && DisturbanceWindow.haveOneCause(disturbances);
    }

    /** Returns whether the client has completed a read or write, and therefore knows its cluster's ID. */
    public boolean wasServed(String client) {
        return wasServedBefore(client, Moment.NEVER);
    }

    public boolean wasServedBefore(String client, Moment moment) {
        return calls.stream()
                .filter(call -> call.client.equals(client) && call.hasReturned() && call.end.isBefore(moment))
                .anyMatch(call -> !call.parts.isEmpty());
    }

    /** Returns the longest timeout that a call could have at this moment. New clients have a longer default. */
    public Duration deadlineOf(String client, Moment moment) {
        if (!settings.getOrDefault(client, ClientSettings.FROM_TEST_BED).isDefault()) {
            return ClientSettings.DEADLINE;
        }
        return Duration.ofSeconds(wasServedBefore(client, moment) ? 10 : 20);
    }

    /** Returns how long the client's threads may have been paused or stalled during the interval. */
    public Duration delayOf(String client, Duration from, Duration to) {
        return disturbances.stream()
                .filter(one -> one.kind() == Disturbance.Kind.PAUSE && one.affects(client, from, to))
                .map(Disturbance::length)
                .reduce(slack, Duration::plus);
    }

    /** Returns {@code from + time}, extended by any period in which the client's threads were paused or stalled. */
    public Duration afterRunning(String client, Duration from, Duration time) {
        Duration due = from.plus(time).plus(slack);
        Duration earlier;
        do {
            earlier = due;
            due = from.plus(time).plus(delayOf(client, from, earlier));
        } while (!due.equals(earlier));
        return due;
    }

    public Moment closingOf(String client) {
        return closings.getOrDefault(client, Moment.NEVER);
    }

    /** Returns whether the client was closed while disturbances may have prevented it from cleaning up. */
    public boolean wasClosedBeforeRecovery(String client) {
        Duration closing = closingOf(client).time();
        // With few permits and slow responses, close() may time out before it has revoked every lease.
        boolean hasTooFewPermits = settings.containsKey(client)
                && settings.get(client).hasFewPermits()
                && DisturbanceWindow.of(this, client, closing, closing).hasSlowResponses();
        return (hadDisruption || hasTooFewPermits)
                && recovered.isAfter(closing)
                && disturbances.stream()
                        .anyMatch(one -> one.affects(
                                client, Duration.ZERO, closing.plus(deadlineOf(client, closingOf(client)))));
    }

    /** Returns whether a resource stayed open from the post-recovery writes until the final cleanup. */
    public boolean lasted(Call opening, Moment closing) {
        return opening.end.isBefore(current)
                && !closing.isBefore(releasing)
                && !closingOf(opening.client).isBefore(releasing);
    }

    /** A {@code registrationLost} callback. The key is relative to the registration's namespace. */
    public record LostRegistration(String client, String key, Moment moment) {}

    /** A {@code leaseLost} callback. */
    public record LostLease(long id, Moment moment) {}

    /** A sample of a mirror's {@code age()}, with the entries read from the mirror immediately afterwards. */
    public record Age(Call opening, KeyRange range, Duration age, List<KeyValue> entries, Moment moment) {
        @Override
        public String toString() {
            return "age " + age + " at " + moment + " of the mirror opened by " + opening;
        }
    }

    /** Counts how many times a {@code CallObserver} was notified that a call had ended. */
    public static final class ObserverLog {
        public final String operation;
        public int ends;

        public ObserverLog(String operation) {
            this.operation = operation;
        }
    }

    /** A lock, lease or similar resource that an application holds. {@code id} is its fencing token or lease ID. */
    public static final class Holding {
        public enum Kind {
            LEASE,
            LOCK,
            EXCLUSIVE_KEY,
            RECIPE,
            SHARD
        }

        public final Kind kind;
        public final Call opening;
        public final long id;
        public final Duration ttl;
        final BooleanSupplier isHeld;
        public Moment since = Moment.NEVER;
        public Optional<Moment> lastSeenHeld = Optional.empty();
        public Moment firstSeenLost = Moment.NEVER;
        public Moment closing = Moment.NEVER;
        public int lossReports;

        /** When the {@code onLost} callback first ran. */
        public Moment reported = Moment.NEVER;

        /** The {@code close()} call, for resources that must throw on close if a loss went unnoticed. */
        public Optional<Call> closingCall = Optional.empty();

        /** Whether a job runs under this lock. The client must interrupt the job if the lock is lost. */
        public boolean hasJob;

        /** Whether the lock had already been lost when its job finished. */
        public boolean isLostAtEndOfJob;

        public Holding(Kind kind, Call opening, long id, Duration ttl, BooleanSupplier isHeld) {
            this.kind = kind;
            this.opening = opening;
            this.id = id;
            this.ttl = ttl;
            this.isHeld = isHeld;
        }

        public boolean isLock() {
            return kind == Kind.LOCK;
        }

        public void onLost(Moment now) {
            lossReports++;
            reported = reported.hasCome() ? reported : now;
        }

        /** Returns when the application first learned of the loss, either by polling or through {@code onLost}. */
        public Moment lost() {
            return reported.isBefore(firstSeenLost) ? reported : firstSeenLost;
        }

        public void ask(Moment now) {
            if (isHeld.getAsBoolean()) {
                lastSeenHeld = Optional.of(now);
            } else if (!firstSeenLost.hasCome()) {
                firstSeenLost = now;
            }
        }

        public boolean wasSeenHeldAfter(Duration time) {
            return lastSeenHeld.filter(last -> last.isAfter(time)).isPresent();
        }

        @Override
        public String toString() {
            return kind + " " + id + " acquired by " + opening + "; last seen as held: "
                    + lastSeenHeld.orElse(Moment.NEVER) + ", first seen as lost: " + firstSeenLost + ", onLost ran: "
                    + reported + ", closed: " + closing;
        }
    }

    /** Records the successive writes to a registration's or an election leader's key. */
    public static final class KeyLog {
        public final String key;
        public final List<Call> writes = new ArrayList<>();
        public Moment closing = Moment.NEVER;

        /** Takes the full key, including its namespace. For an election leader, pass the election's name. */
        public KeyLog(String key) {
            this.key = key;
        }

        public Call opening() {
            return writes.get(0);
        }

        /** Returns the index of the call that tried to write this value, or -1 if there is none. */
        public int indexOf(Optional<String> value) {
            return writes.stream().map(call -> call.announces).toList().indexOf(value);
        }

        @Override
        public String toString() {
            return key + " written by " + writes + ", closed: " + closing;
        }
    }

    /** An event or a position update that a watch delivered to the application. */
    public record Delivery(Optional<WatchEvent> event, long position, Moment moment) {}

    /** Records a watch's deliveries. A non-blocking watch may do its initial read after the opening call returns. */
    public static final class DeliveryLog {
        public final Call opening;
        public final KeyRange range;
        public final WatchOptions options;
        public final boolean isBlocking;
        public final List<Delivery> deliveries = new ArrayList<>();
        public Optional<Throwable> failure = Optional.empty();
        public Moment closing = Moment.NEVER;

        public DeliveryLog(Call opening, KeyRange range, WatchOptions options, boolean isBlocking) {
            this.opening = opening;
            this.range = range;
            this.options = options;
            this.isBlocking = isBlocking;
        }

        public void add(WatchEvent event, Moment now) {
            deliveries.add(new Delivery(Optional.of(event), event.position().revision(), now));
        }

        @Override
        public String toString() {
            return "watch on " + range + " with " + options + ", opened by " + opening;
        }
    }

    /** A value that must match the store at some revision from {@code first} to {@code last}, inclusive. */
    public record ObservedValue(Object value, long first, long last) {}

    /** The successive values returned by a mirror, election observer or read. They must never go back in time. */
    public record ObservedValues(Call opening, ExpectedValue expected, List<ObservedValue> values) {}

    /** Computes the value that the application should observe at a given revision. */
    public interface ExpectedValue {
        Object at(StoreHistory storeHistory, long revision);
    }
}
