package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.Remains;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.Trace;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Plays a script in a world, lets the world recover, closes everything, and keeps the journal of all that. */
final class Run {

    /** The deadline of each client. */
    static final Duration DEADLINE = Duration.ofSeconds(5);

    /** How long after the last fault everything must work again. */
    static final Duration RECOVERY = Duration.ofSeconds(15);

    /** How long the faults go on after the last step. A call can use up its deadline in that time. */
    private static final Duration AFTERMATH = DEADLINE.plusSeconds(1);

    private static final Duration CATCHING_UP = Duration.ofSeconds(4);

    /** Longer than any time to live, for which a contender may have to wait. */
    private static final Duration ENDING = Duration.ofMinutes(3);

    /** What a run has shown. {@code requests} has the times at which each client has sent its counted requests. */
    record Result(Journal journal, Past past, Map<String, List<Duration>> requests, Trace trace) {

        List<Judge.Violation> violations() {
            return Judge.violations(journal, past);
        }
    }

    final World world;
    final Journal journal = new Journal();
    final CompletableFuture<Void> releasing = new CompletableFuture<>();

    private final Script script;
    private final Map<String, EtcdClient> clients = new TreeMap<>();
    private final Map<String, List<Duration>> requests = new HashMap<>();
    private final Map<String, Mishap> nextMishaps = new HashMap<>();
    private final List<Actor> actors = new ArrayList<>();
    private Duration faultsEnd = Duration.ZERO;
    private int values;

    private Run(World world, Script script) {
        this.world = world;
        this.script = script;
    }

    static Result of(Script script) {
        List<Run> runs = new ArrayList<>();
        Logger log = Logger.getLogger("dev.pinwheel.etcd");
        Level level = log.getLevel();
        log.setLevel(Level.OFF);
        try {
            Trace trace = World.run(script.world(), world -> {
                runs.add(new Run(world, script));
                runs.get(0).play();
            });
            Run run = runs.get(0);
            return new Result(run.journal, Past.of(run.world.history()), run.requests, trace);
        } finally {
            log.setLevel(level);
        }
    }

    private void play() throws Exception {
        for (Step step : script.steps()) {
            clients.computeIfAbsent(step.client(), this::connect);
            if (step.trigger() instanceof Script.At at) {
                after(Duration.ofMillis(at.millis()), () -> perform(step));
            }
        }
        world.mishaps(this::mishapOf);
        sample();
        while (world.now().compareTo(faultsEnd.plus(AFTERMATH)) < 0) {
            world.sleep(faultsEnd.plus(AFTERMATH).minus(world.now()));
        }
        world.settle();
        world.sleep(RECOVERY);
        journal.recovered = now();
        clients.keySet().stream()
                .filter(client -> !journal.closingOf(client).hasCome())
                .flatMap(client -> Stream.of(View.PLAIN, new View(true, true, 0, View.Writes.ONCE))
                        .map(view -> start(client, new Script.Use(Usage.named("put"), view, 0))))
                .toList()
                .forEach(actor -> world.await(actor.end(), ENDING));
        journal.current = now();
        world.sleep(CATCHING_UP);
        journal.releasing = now();
        releasing.complete(null);
        awaitActors();
        world.sleep(CATCHING_UP);
        journal.released = now();
        clients.keySet().forEach(this::close);
        awaitActors();
        world.sleep(Duration.ofSeconds(6));
        Remains remains = world.remains();
        Stream.of(remains.exchanges(), remains.threads(), remains.timers()).forEach(journal.remains::addAll);
        journal.uncaught.addAll(world.uncaught());
    }

    private void awaitActors() {
        world.await(
                CompletableFuture.allOf(actors.stream().map(Actor::end).toArray(CompletableFuture<?>[]::new)), ENDING);
    }

    private EtcdClient connect(String client) {
        requests.put(client, new ArrayList<>());
        return world.client(
                client,
                builder -> builder.deadline(DEADLINE).listener(new ClientListener() {
                    @Override
                    public void registrationLost(String key, String reason) {
                        journal.lostRegistrations.add(client + " " + key);
                    }
                }));
    }

    private Mishap mishapOf(Request request) {
        if (request.isProbe()) {
            return Mishap.NONE;
        }
        List<Duration> sent = requests.get(request.client());
        for (Step step : script.steps()) {
            if (step.client().equals(request.client()) && step.trigger().equals(new Script.AtRequest(sent.size()))) {
                if (step.action() instanceof Script.Hit) {
                    perform(step);
                } else {
                    after(Duration.ZERO, () -> perform(step));
                }
            }
        }
        sent.add(world.now());
        return Objects.requireNonNullElse(nextMishaps.remove(request.client()), Mishap.NONE);
    }

    private void perform(Step step) {
        world.trace().add("step " + step);
        if (step.action() instanceof Script.Use use) {
            start(step.client(), use);
        } else if (step.action() instanceof Script.Disturb disturb) {
            journal.hadTrouble |= disturb.fault().isTrouble();
            disturb.fault().cause(this, step.client(), disturb.variant());
        } else if (step.action() instanceof Script.Hit hit) {
            journal.hadTrouble = true;
            nextMishaps.put(step.client(), hit.mishap());
        }
    }

    private Actor start(String client, Script.Use use) {
        Actor actor = new Actor(this, client, clients.get(client), use);
        actors.add(actor);
        actor.start();
        return actor;
    }

    /** Asks each lock and lease ten times a second whether it is still held. */
    private void sample() {
        journal.holdings.stream().filter(held -> !held.closing.hasCome()).forEach(held -> held.ask(now()));
        if (!journal.released.hasCome()) {
            world.after(Duration.ofMillis(100), this::sample);
        }
    }

    /** Runs a task of the script later. The world does not recover before. */
    void after(Duration delay, Runnable task) {
        faultsEnd = Collections.max(List.of(faultsEnd, world.now().plus(delay)));
        world.after(delay, task);
    }

    void pause(String client, Duration time) {
        journal.pauses.merge(client, time, Duration::plus);
        world.pause(client, time);
        after(time, () -> {});
    }

    void close(String client) {
        if (journal.closings.putIfAbsent(client, now()) == null) {
            Usage closing = Usage.other("close", actor -> actor.run("close", 1, clients.get(client)::close));
            start(client, new Script.Use(closing, View.PLAIN, 0));
        }
    }

    /** Returns the threads of an application that still run. */
    List<Actor> actorsOf(String client) {
        return actors.stream()
                .filter(actor -> actor.client.equals(client) && !actor.end().isDone())
                .toList();
    }

    Moment now() {
        return new Moment(world.now(), world.history().revision());
    }

    /** Returns a value that nothing else in this run writes. */
    String newValue() {
        return "v" + ++values;
    }
}
