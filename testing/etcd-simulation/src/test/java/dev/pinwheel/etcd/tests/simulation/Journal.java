package dev.pinwheel.etcd.tests.simulation;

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
final class Journal {

    final List<Call> calls = new ArrayList<>();
    /** The locks, leaderships and kept leases. */
    final List<Holding> holdings = new ArrayList<>();

    /** The same, and the exclusive keys and the holds of recipes. */
    final List<Holding> allHoldings = new ArrayList<>();

    final List<Registered> registrations = new ArrayList<>();
    final List<Watched> watches = new ArrayList<>();
    final List<Copy> copies = new ArrayList<>();

    /** The leases that the applications have asked to revoke, with the time of the request. */
    final Map<Long, Moment> revoked = new HashMap<>();

    /** The times at which each client has sent a request that is no probe, until the faults have ended. */
    final Map<String, List<Duration>> requests = new HashMap<>();

    final Map<String, Moment> closings = new HashMap<>();
    final Map<String, ClientSettings> settings = new HashMap<>();

    /** What no thread has caught, and what has remained after all clients were closed. */
    final List<Throwable> uncaught = new ArrayList<>();

    final List<String> remains = new ArrayList<>();

    final List<Disturbance> disturbances = new ArrayList<>();

    /** Whether the cluster or the network has failed in any way. */
    boolean hadTrouble;

    /** To how many members a client can choose to send a request. */
    int targets = 1;

    boolean hasSeveralEndpoints;
    boolean needsLogin;

    /** When the cluster was last restored from a backup. */
    Moment restored = Moment.NEVER;

    /** How late a thread may have been because the machine was busy. Zero in virtual time. */
    Duration slack = Duration.ZERO;

    /** When the faults have ended, apart from those that stay. */
    Moment healed = Moment.NEVER;

    /** When the clients have had their time to recover from the last fault. */
    Moment recovered = Moment.NEVER;

    /** When each client has written again. What is still open must soon show these writes. */
    Moment current = Moment.NEVER;

    /** When the applications begin to close what is still open. */
    Moment releasing = Moment.NEVER;

    /** When the clients have had their time to clean up after that. They are closed next. */
    Moment released = Moment.NEVER;

    private final List<Object> notes = new ArrayList<>();

    /** Keeps anything that a usage wants its rules to see, and returns it. */
    <T> T note(T note) {
        notes.add(note);
        return note;
    }

    /** Returns the notes of one type, in their order. */
    <T> List<T> notes(Class<T> type) {
        return notes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    void disturb(Disturbance.Kind kind, String client, Duration from, Duration to) {
        disturbances.add(new Disturbance(kind, kind.name(), client, from, to));
    }

    /** Returns whether the clients have several endpoints, and nothing but one member has failed so far. */
    boolean hasOnlyFaultOfMember() {
        return hasSeveralEndpoints
                && disturbances.stream().anyMatch(one -> one.kind() == Disturbance.Kind.FAULTY_MEMBER)
                && Trouble.haveOneCause(disturbances);
    }

    /** Returns whether the cluster has served the client, so that the client knows which one is its own. */
    boolean wasServed(String client) {
        return wasServedBefore(client, Moment.NEVER);
    }

    boolean wasServedBefore(String client, Moment moment) {
        return calls.stream()
                .filter(call -> call.client.equals(client) && call.hasReturned() && call.end.isBefore(moment))
                .anyMatch(call -> !call.parts.isEmpty());
    }

    /** Returns the longest deadline that a call can have at this moment. The default is longer for a new client. */
    Duration deadlineOf(String client, Moment moment) {
        if (!settings.getOrDefault(client, ClientSettings.OF_THE_STAGE).isDefault()) {
            return Run.DEADLINE;
        }
        return Duration.ofSeconds(wasServedBefore(client, moment) ? 10 : 20);
    }

    /** Returns how long the threads of a client may have been kept from running between two times. */
    Duration delayOf(String client, Duration from, Duration to) {
        return disturbances.stream()
                .filter(one -> one.kind() == Disturbance.Kind.PAUSE && one.meets(client, from, to))
                .map(Disturbance::length)
                .reduce(slack, Duration::plus);
    }

    /** Returns by when a client has had some time to run, from a moment on. */
    Duration afterRunning(String client, Duration from, Duration time) {
        Duration due = from.plus(time).plus(slack);
        Duration earlier;
        do {
            earlier = due;
            due = from.plus(time).plus(delayOf(client, from, earlier));
        } while (!due.equals(earlier));
        return due;
    }

    Moment closingOf(String client) {
        return closings.getOrDefault(client, Moment.NEVER);
    }

    /** Returns whether the client was closed while the cluster may not have worked, so that it could not clean up. */
    boolean wasClosedInTrouble(String client) {
        Duration closing = closingOf(client).time();
        boolean hasTooFewPermits = settings.containsKey(client) // For all its revocations within one deadline.
                && settings.get(client).hasFewPermits()
                && Trouble.of(this, client, closing, closing).hasSlowResponses();
        return (hadTrouble || hasTooFewPermits)
                && recovered.isAfter(closing)
                && disturbances.stream()
                        .anyMatch(one ->
                                one.meets(client, Duration.ZERO, closing.plus(deadlineOf(client, closingOf(client)))));
    }

    /** Returns whether something was in use until the applications began to close everything. */
    boolean lasted(Call opening, Moment closing) {
        return opening.end.isBefore(current)
                && !closing.isBefore(releasing)
                && !closingOf(opening.client).isBefore(releasing);
    }

    /** A call of {@code registrationLost}. The key is that of the registration's view. */
    record LostRegistration(String client, String key, Moment moment) {}

    /** A call of {@code leaseLost}. */
    record LostLease(long id, Moment moment) {}

    /** What a mirror has said about its age, and what it has shown right afterwards. */
    record Age(Call opening, KeyRange range, Duration age, List<KeyValue> entries, Moment moment) {
        @Override
        public String toString() {
            return "age " + age + " at " + moment + " of " + opening;
        }
    }

    /** A call as a {@code CallObserver} has seen it. */
    static final class Observed {
        final String operation;
        int ends;

        Observed(String operation) {
            this.operation = operation;
        }
    }

    /** Something that an application holds. The id is the fencing token, or the id of a lease. */
    static final class Holding {
        enum Kind {
            LEASE,
            LOCK,
            EXCLUSIVE_KEY,
            RECIPE,
            SHARD
        }

        final Kind kind;
        final Call opening;
        final long id;
        final Duration ttl;
        final BooleanSupplier belief;
        Moment since = Moment.NEVER;
        Optional<Moment> lastBelieved = Optional.empty();
        Moment doubted = Moment.NEVER;
        Moment closing = Moment.NEVER;
        int lossReports;

        /** When the action of {@code onLost} has run. */
        Moment reported = Moment.NEVER;

        /** The call of {@code close}, if it has to report a loss that nothing else has shown. */
        Optional<Call> closingCall = Optional.empty();

        /** Whether a job holds it, which the client has to interrupt at a loss. */
        boolean hasJob;

        /** Whether it was no longer held when its job ended. */
        boolean isLostAtEndOfJob;

        Holding(Kind kind, Call opening, long id, Duration ttl, BooleanSupplier belief) {
            this.kind = kind;
            this.opening = opening;
            this.id = id;
            this.ttl = ttl;
            this.belief = belief;
        }

        boolean isLock() {
            return kind == Kind.LOCK;
        }

        void onLost(Moment now) {
            lossReports++;
            reported = reported.hasCome() ? reported : now;
        }

        /** Returns when the application has first learned of a loss. */
        Moment lost() {
            return reported.isBefore(doubted) ? reported : doubted;
        }

        void ask(Moment now) {
            if (belief.getAsBoolean()) {
                lastBelieved = Optional.of(now);
            } else if (!doubted.hasCome()) {
                doubted = now;
            }
        }

        boolean isBelievedAfter(Duration time) {
            return lastBelieved.filter(last -> last.isAfter(time)).isPresent();
        }

        @Override
        public String toString() {
            return kind + " " + id + " of " + opening + ", last believed at " + lastBelieved.orElse(Moment.NEVER)
                    + ", doubted at " + doubted + ", reported at " + reported + ", closed at " + closing;
        }
    }

    /** A registration, or a leadership: a key whose owner gives it one value after the other. */
    static final class Registered {
        final String key;
        final List<Call> writes = new ArrayList<>();
        Moment closing = Moment.NEVER;

        /** The key has its namespace. That of a leadership is the name of the election. */
        Registered(String key) {
            this.key = key;
        }

        Call opening() {
            return writes.get(0);
        }

        /** Returns the number of the call that has asked for the value; -1 if none has. */
        int indexOf(Optional<String> value) {
            return writes.stream().map(call -> call.announces).toList().indexOf(value);
        }

        @Override
        public String toString() {
            return key + " of " + writes + ", closed at " + closing;
        }
    }

    /** What a watch has given the application: an event, or only a position. */
    record Delivery(Optional<WatchEvent> event, long position, Moment moment) {}

    /** A watch. One that is not blocking can make its first read after the call has returned. */
    static final class Watched {
        final Call opening;
        final KeyRange range;
        final WatchOptions options;
        final boolean isBlocking;
        final List<Delivery> deliveries = new ArrayList<>();
        Optional<Throwable> failure = Optional.empty();
        Moment closing = Moment.NEVER;

        Watched(Call opening, KeyRange range, WatchOptions options, boolean isBlocking) {
            this.opening = opening;
            this.range = range;
            this.options = options;
            this.isBlocking = isBlocking;
        }

        void add(WatchEvent event, Moment now) {
            deliveries.add(new Delivery(Optional.of(event), event.position().revision(), now));
        }

        @Override
        public String toString() {
            return options + " of " + range + " of " + opening;
        }
    }

    /** A value that must be that of the store at a revision between the two, both included. */
    record Sight(Object value, long first, long last) {}

    /** What a mirror, an observation or a read shows of the store. Its sights never go back in time. */
    record Copy(Call opening, Truth truth, List<Sight> sights) {}

    /** Computes what a copy must show. */
    interface Truth {
        Object at(Past past, long revision);
    }
}
