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

/** Everything that the applications of one run have asked for and were told. The judge reads it afterwards. */
public final class Journal {

    public final List<Call> calls = new ArrayList<>();
    /** The locks, leaderships and kept leases. */
    public final List<Holding> holdings = new ArrayList<>();

    /** The same, and the exclusive keys and the holds of recipes. */
    public final List<Holding> allHoldings = new ArrayList<>();

    public final List<KeyLog> registrations = new ArrayList<>();
    public final List<DeliveryLog> watches = new ArrayList<>();
    public final List<ObservedValues> observedValues = new ArrayList<>();

    /** The leases that the applications have asked to revoke, with the time of the request. */
    public final Map<Long, Moment> revoked = new HashMap<>();

    /** The times at which each client has sent a request that is no probe, until the faults have ended. */
    public final Map<String, List<Duration>> requests = new HashMap<>();

    public final Map<String, Moment> closings = new HashMap<>();
    public final Map<String, ClientSettings> settings = new HashMap<>();

    /** What no thread has caught, and what has remained after all clients were closed. */
    public final List<Throwable> uncaught = new ArrayList<>();

    public final List<String> remainingResources = new ArrayList<>();

    public final List<Disturbance> disturbances = new ArrayList<>();

    /** Whether the cluster or the network has failed in any way. */
    public boolean hadDisruption;

    /** To how many members a client can choose to send a request. */
    public int targets = 1;

    public boolean hasSeveralEndpoints;
    public boolean needsLogin;

    /** When the cluster was last restored from a backup. */
    public Moment restored = Moment.NEVER;

    /** How late a thread may have been because the machine was busy. Zero in virtual time. */
    public Duration slack = Duration.ZERO;

    /** When the faults have ended, apart from those that stay. */
    public Moment healed = Moment.NEVER;

    /** When the clients have had their time to recover from the last fault. */
    public Moment recovered = Moment.NEVER;

    /** When each client has written again. What is still open must soon show these writes. */
    public Moment current = Moment.NEVER;

    /** When the applications begin to close what is still open. */
    public Moment releasing = Moment.NEVER;

    /** When the clients have had their time to clean up after that. They are closed next. */
    public Moment released = Moment.NEVER;

    private final List<Object> notes = new ArrayList<>();

    /** Keeps anything that a usage wants its rules to see, and returns it. */
    public <T> T note(T note) {
        notes.add(note);
        return note;
    }

    /** Returns the notes of one type, in their order. */
    public <T> List<T> notes(Class<T> type) {
        return notes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public void disturb(Disturbance.Kind kind, String client, Duration from, Duration to) {
        disturbances.add(new Disturbance(kind, kind.name(), client, from, to));
    }

    /** Returns whether the clients have several endpoints, and nothing but one member has failed so far. */
    public boolean hasOnlyFaultOfMember() {
        return hasSeveralEndpoints
                && disturbances.stream().anyMatch(one -> one.kind() == Disturbance.Kind.FAULTY_MEMBER)
                && DisturbanceWindow.haveOneCause(disturbances);
    }

    /** Returns whether the cluster has served the client, so that the client knows which one is its own. */
    public boolean wasServed(String client) {
        return wasServedBefore(client, Moment.NEVER);
    }

    public boolean wasServedBefore(String client, Moment moment) {
        return calls.stream()
                .filter(call -> call.client.equals(client) && call.hasReturned() && call.end.isBefore(moment))
                .anyMatch(call -> !call.parts.isEmpty());
    }

    /** Returns the longest deadline that a call can have at this moment. The default is longer for a new client. */
    public Duration deadlineOf(String client, Moment moment) {
        if (!settings.getOrDefault(client, ClientSettings.FROM_TEST_BED).isDefault()) {
            return ClientSettings.DEADLINE;
        }
        return Duration.ofSeconds(wasServedBefore(client, moment) ? 10 : 20);
    }

    /** Returns how long the threads of a client may have been kept from running between two times. */
    public Duration delayOf(String client, Duration from, Duration to) {
        return disturbances.stream()
                .filter(one -> one.kind() == Disturbance.Kind.PAUSE && one.meets(client, from, to))
                .map(Disturbance::length)
                .reduce(slack, Duration::plus);
    }

    /** Returns by when a client has had some time to run, from a moment on. */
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

    /** Returns whether the client was closed while the cluster may not have worked, so that it could not clean up. */
    public boolean wasClosedBeforeRecovery(String client) {
        Duration closing = closingOf(client).time();
        boolean hasTooFewPermits = settings.containsKey(client) // For all its revocations within one deadline.
                && settings.get(client).hasFewPermits()
                && DisturbanceWindow.of(this, client, closing, closing).hasSlowResponses();
        return (hadDisruption || hasTooFewPermits)
                && recovered.isAfter(closing)
                && disturbances.stream()
                        .anyMatch(one ->
                                one.meets(client, Duration.ZERO, closing.plus(deadlineOf(client, closingOf(client)))));
    }

    /** Returns whether something was in use until the applications began to close everything. */
    public boolean lasted(Call opening, Moment closing) {
        return opening.end.isBefore(current)
                && !closing.isBefore(releasing)
                && !closingOf(opening.client).isBefore(releasing);
    }

    /** A call of {@code registrationLost}. The key is that of the registration's view. */
    public record LostRegistration(String client, String key, Moment moment) {}

    /** A call of {@code leaseLost}. */
    public record LostLease(long id, Moment moment) {}

    /** What a mirror has said about its age, and what it has shown right afterwards. */
    public record Age(Call opening, KeyRange range, Duration age, List<KeyValue> entries, Moment moment) {
        @Override
        public String toString() {
            return "age " + age + " at " + moment + " of the mirror opened by " + opening;
        }
    }

    /** A call as a {@code CallObserver} has seen it. */
    public static final class ObserverLog {
        public final String operation;
        public int ends;

        public ObserverLog(String operation) {
            this.operation = operation;
        }
    }

    /** Something that an application holds. The id is the fencing token, or the id of a lease. */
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
        final BooleanSupplier belief;
        public Moment since = Moment.NEVER;
        public Optional<Moment> lastBelieved = Optional.empty();
        public Moment doubted = Moment.NEVER;
        public Moment closing = Moment.NEVER;
        public int lossReports;

        /** When the action of {@code onLost} has run. */
        public Moment reported = Moment.NEVER;

        /** The call of {@code close}, if it has to report a loss that nothing else has shown. */
        public Optional<Call> closingCall = Optional.empty();

        /** Whether a job holds it, which the client has to interrupt at a loss. */
        public boolean hasJob;

        /** Whether it was no longer held when its job ended. */
        public boolean isLostAtEndOfJob;

        public Holding(Kind kind, Call opening, long id, Duration ttl, BooleanSupplier belief) {
            this.kind = kind;
            this.opening = opening;
            this.id = id;
            this.ttl = ttl;
            this.belief = belief;
        }

        public boolean isLock() {
            return kind == Kind.LOCK;
        }

        public void onLost(Moment now) {
            lossReports++;
            reported = reported.hasCome() ? reported : now;
        }

        /** Returns when the application has first learned of a loss. */
        public Moment lost() {
            return reported.isBefore(doubted) ? reported : doubted;
        }

        public void ask(Moment now) {
            if (belief.getAsBoolean()) {
                lastBelieved = Optional.of(now);
            } else if (!doubted.hasCome()) {
                doubted = now;
            }
        }

        public boolean isBelievedAfter(Duration time) {
            return lastBelieved.filter(last -> last.isAfter(time)).isPresent();
        }

        @Override
        public String toString() {
            return kind + " " + id + " acquired by " + opening + "; last seen as held: "
                    + lastBelieved.orElse(Moment.NEVER) + ", first seen as lost: " + doubted + ", onLost ran: "
                    + reported + ", closed: " + closing;
        }
    }

    /** A registration, or a leadership: a key whose owner gives it one value after the other. */
    public static final class KeyLog {
        public final String key;
        public final List<Call> writes = new ArrayList<>();
        public Moment closing = Moment.NEVER;

        /** The key has its namespace. That of a leadership is the name of the election. */
        public KeyLog(String key) {
            this.key = key;
        }

        public Call opening() {
            return writes.get(0);
        }

        /** Returns the number of the call that has asked for the value; -1 if none has. */
        public int indexOf(Optional<String> value) {
            return writes.stream().map(call -> call.announces).toList().indexOf(value);
        }

        @Override
        public String toString() {
            return key + " written by " + writes + ", closed: " + closing;
        }
    }

    /** What a watch has given the application: an event, or only a position. */
    public record Delivery(Optional<WatchEvent> event, long position, Moment moment) {}

    /** A watch. One that is not blocking can make its first read after the call has returned. */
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

    /** A value that must be that of the store at a revision between the two, both included. */
    public record ObservedValue(Object value, long first, long last) {}

    /** What a mirror, an observation or a read shows of the store. Its sights never go back in time. */
    public record ObservedValues(Call opening, ExpectedValue expected, List<ObservedValue> values) {}

    /** Computes what a copy must show. */
    public interface ExpectedValue {
        Object at(StoreHistory storeHistory, long revision);
    }
}
