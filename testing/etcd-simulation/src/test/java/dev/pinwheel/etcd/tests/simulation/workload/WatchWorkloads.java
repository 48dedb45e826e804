package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.ClientSettings;
import dev.pinwheel.etcd.tests.simulation.history.DisturbanceWindow;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.Journal.DeliveryLog;
import dev.pinwheel.etcd.tests.simulation.history.Journal.ObservedValue;
import dev.pinwheel.etcd.tests.simulation.history.Journal.ObservedValues;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.WorkloadStopped;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.ThrowingCallbacks;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Exercises watches and mirrors. Most workloads write a key right after opening the watch, and some use callbacks that
 * throw.
 */
final class WatchWorkloads {

    private WatchWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other(
                        "watch", actor -> iterate(actor, newRange(actor), newOptions(actor), actor.holdingTime())),
                Workload.other("watchAndResume", WatchWorkloads::resume),
                Workload.other("shortWatches", WatchWorkloads::shortWatches),
                Workload.other("watchesOfOneRange", WatchWorkloads::watchesOfOneRange),
                Workload.other(
                        "watchWithConsumer",
                        actor -> listen(actor, newRange(actor), newOptions(actor), false, actor.holdingTime())),
                Workload.other(
                        "watchWithPublisher",
                        actor -> listen(actor, newRange(actor), newOptions(actor), true, actor.holdingTime())),
                Workload.other("mirror", WatchWorkloads::mirror));
    }

    private static KeyRange newRange(Actor actor) {
        return switch (actor.random.nextInt(3)) {
            case 0 -> KeyRange.key(actor.dataKey());
            case 1 -> actor.dataRange();
            default -> KeyRange.all();
        };
    }

    private static WatchOptions newOptions(Actor actor) {
        WatchOptions start = switch (actor.random.nextInt(5)) {
            case 0 -> WatchOptions.fromSnapshot();
            case 1 -> WatchOptions.from(KeyWorkloads.readRange(actor).position());
            case 2 -> WatchOptions.after(1);
            default -> WatchOptions.fromNow();
        };
        return switch (actor.random.nextInt(6)) {
            case 0 -> start.withPrevious();
            case 1 -> start.withoutPuts();
            case 2 -> start.withoutDeletes();
            case 3 -> start.snapshotAfterGap();
            default -> start;
        };
    }

    private static void resume(Actor actor) {
        KeyRange range = newRange(actor);
        WatchPosition position = iterate(actor, range, WatchOptions.fromNow(), Duration.ofSeconds(1));
        actor.rest(Duration.ofSeconds(1));
        iterate(actor, range, WatchOptions.from(WatchPosition.parse(position.toString())), actor.holdingTime());
    }

    /** Opens a series of short-lived watches, while a mirror on the same stream waits for each write. */
    private static void shortWatches(Actor actor) {
        KeyRange range = newRange(actor);
        try (Mirror mirror =
                actor.make(beginMirror(actor, range), () -> actor.kv().mirror(range))) {
            for (int i = 0; i < 6 && !actor.run.releasing.isDone(); i++) {
                Optional<WatchPosition> written = write(actor);
                Duration delay = Duration.ofMillis(actor.random.nextInt(1 << actor.random.nextInt(8)));
                KeyRange watched = newRange(actor);
                WatchOptions options = newOptions(actor);
                actor.run.testBed.spawn(actor.client, () -> {
                    actor.rest(delay);
                    actor.tryRun(() -> iterate(actor, watched, options, Duration.ofMillis(300), () -> {}));
                });
                written.ifPresent(position -> actor.run("await", 1, () -> mirror.await(position)));
                actor.rest(Duration.ofMillis(300));
            }
        }
    }

    /**
     * Opens several watchers on one range, so that they can share a server-side watch. They open, write keys, lag and
     * close at different times.
     */
    private static void watchesOfOneRange(Actor actor) {
        KeyRange range = actor.dataRange();
        iterate(actor, range, WatchOptions.fromNow(), actor.holdingTime(), () -> {
            for (int i = 0; i < 5; i++) {
                WatchOptions options = newOptions(actor);
                actor.run.testBed.spawn(actor.client, () -> actor.tryRun(() -> watchForAWhile(actor, range, options)));
                actor.rest(upTo(actor, 500));
            }
        });
    }

    private static void watchForAWhile(Actor actor, KeyRange range, WatchOptions options) {
        Duration time = actor.random.nextBoolean() ? upTo(actor, 2_000) : actor.holdingTime();
        if (actor.random.nextBoolean()) {
            listen(actor, range, options, actor.random.nextBoolean(), time);
        } else {
            iterate(actor, range, options, time, () -> {
                write(actor);
                actor.rest(upTo(actor, 1_000));
            });
        }
    }

    /** Returns a random duration below {@code millis}, skewed toward short values. */
    private static Duration upTo(Actor actor, int millis) {
        return Duration.ofMillis(actor.random.nextInt(millis) >> actor.random.nextInt(8));
    }

    /** Reads from a blocking watch for some time, and returns its last position. */
    private static WatchPosition iterate(Actor actor, KeyRange range, WatchOptions options, Duration time) {
        return iterate(actor, range, options, time, () -> write(actor));
    }

    static WatchPosition iterate(Actor actor, KeyRange range, WatchOptions options, Duration time, Runnable first) {
        DeliveryLog watch = new DeliveryLog(beginWatch(actor, range, options), range, options, true);
        Watcher watcher = actor.make(
                watch.opening,
                () -> options.equals(WatchOptions.fromNow())
                        ? actor.kv().watch(range)
                        : actor.kv().watch(range, options));
        actor.journal.watches.add(watch);
        Duration until = actor.run.testBed.now().plus(time);
        try (watcher) {
            first.run();
            while (actor.run.now().isBefore(until) && !actor.run.releasing.isDone()) {
                watch.deliveries.add(new Journal.Delivery(
                        Optional.empty(), watcher.position().revision(), actor.run.now()));
                watcher.next(Duration.ofSeconds(1)).ifPresent(event -> watch.add(event, actor.run.now()));
            }
            return watcher.position();
        } catch (EtcdException | IllegalStateException failure) {
            watch.failure = Optional.<Throwable>of(failure)
                    .filter(_ -> !Thread.currentThread().isInterrupted());
            throw new WorkloadStopped();
        } finally {
            watch.closing = actor.run.now();
        }
    }

    private static void listen(Actor actor, KeyRange range, WatchOptions options, boolean isPublisher, Duration time) {
        boolean throwsAlways = actor.random.nextBoolean();
        AtomicBoolean mayBlock = new AtomicBoolean(
                actor.journal.settings.get(actor.client).callbacks() == ClientSettings.Callbacks.OWN_THREADS);
        DeliveryLog watch = new DeliveryLog(beginWatch(actor, range, options), range, options, false);
        CompletableFuture<Void> end = actor.make(
                watch.opening,
                () -> isPublisher
                        ? Subscriptions.consume(
                                actor.asyncKv().watch(range, options), event -> watch.add(event, actor.run.now()))
                        : actor.asyncKv().watch(range, options, event -> {
                            // Delay the first event, so that the second would overtake it if callbacks ran
                            // concurrently.
                            if (mayBlock.getAndSet(false)) {
                                actor.run.testBed.sleep(Duration.ofMillis(20));
                            }
                            watch.add(event, actor.run.now());
                            ThrowingCallbacks.when(
                                    throwsAlways, event.position().revision());
                        }));
        actor.journal.watches.add(watch);
        var _ = end.whenComplete((_, failure) -> {
            watch.failure = Optional.ofNullable(failure).filter(thrown -> !(thrown instanceof CancellationException));
            watch.closing = actor.run.now();
        });
        write(actor);
        actor.rest(time);
        end.cancel(true);
    }

    private static void mirror(Actor actor) {
        KeyRange range = newRange(actor);
        Call opening = beginMirror(actor, range);
        try (Mirror mirror = actor.make(opening, () -> actor.kv().mirror(range))) {
            List<ObservedValue> heard =
                    newObservedValues(actor, opening, (storeHistory, revision) -> storeHistory.at(revision, range));
            List<ObservedValue> read =
                    newObservedValues(actor, opening, (storeHistory, revision) -> storeHistory.at(revision, range));
            boolean throwsLater = actor.random.nextBoolean();
            actor.run(
                    "onChange",
                    1,
                    () -> mirror.onChange(entries -> {
                        heard.add(new ObservedValue(
                                entries,
                                opening.start.revision(),
                                actor.run.now().revision()));
                        ThrowingCallbacks.when(throwsLater && heard.size() > 1, heard.size());
                    }));
            write(actor)
                    .ifPresent(position -> actor.attempt(actor.begin("await", 1), () -> {
                        mirror.await(position);
                        Mirror.Contents contents = mirror.contents();
                        long revision = contents.position().revision();
                        read.add(new ObservedValue(
                                contents.entries(), Math.max(position.revision(), revision), revision));
                    }));
            Duration until = actor.run.testBed.now().plus(actor.holdingTime());
            do {
                noteAge(actor, opening, range, mirror);
            } while (actor.run.now().isBefore(until)
                    && actor.rest(DisturbanceWindow.min(Duration.ofSeconds(2), until.minus(actor.run.testBed.now()))));
            read.add(finalValue(actor, actor.call("entries", 1, () -> mirror.entries(range))));
            noteAge(actor, opening, range, mirror);
            heard.add(finalValue(actor, heard.get(heard.size() - 1).value()));
        }
    }

    private static void noteAge(Actor actor, Call opening, KeyRange range, Mirror mirror) {
        try {
            actor.journal.note(new Journal.Age(opening, range, mirror.age(), mirror.entries(), actor.run.now()));
        } catch (EtcdException | IllegalStateException ended) {
            // Only trace the failure here. The checker sees it when the workload later calls entries().
            actor.run.testBed.note("the mirror has ended: " + ended);
        }
    }

    static Call beginMirror(Actor actor, KeyRange range) {
        return actor.journal
                .note(new Observations.PagedRead(actor.begin("mirror", 1), range))
                .call();
    }

    private static Call beginWatch(Actor actor, KeyRange range, WatchOptions options) {
        Call opening = actor.begin("watch", 1);
        if (options.hasSnapshotAtStart()) {
            actor.journal.note(new Observations.PagedRead(opening, range));
        }
        return opening;
    }

    static List<ObservedValue> newObservedValues(Actor actor, Call opening, Journal.ExpectedValue expected) {
        ObservedValues observedValues = new ObservedValues(opening, expected, new ArrayList<>());
        actor.journal.observedValues.add(observedValues);
        return observedValues.values();
    }

    /**
     * Returns the last value that a mirror or observer saw. If the run is ending and the client is still open, the
     * checker requires that value to be up to date.
     */
    static ObservedValue finalValue(Actor actor, Object value) {
        boolean mustBeCurrent = actor.run.releasing.isDone()
                && !actor.journal.closingOf(actor.client).hasCome();
        return new ObservedValue(
                value,
                mustBeCurrent ? actor.journal.current.revision() : 0,
                actor.run.now().revision());
    }

    static Optional<WatchPosition> write(Actor actor) {
        if (actor.random.nextInt(4) == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(KeyWorkloads.put(actor, KeyWorkloads.newPut(actor, actor.dataKey()))
                    .position());
        } catch (WorkloadStopped failed) {
            return Optional.empty();
        }
    }
}
