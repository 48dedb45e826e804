package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.tests.v3.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Random calls of the v3 API, while random faults hit three members. The TCK's {@code FailoverTck} does this for v2.
 */
class FailoverProperties {
    private static final int MEMBERS = 3;
    private static final Duration DEADLINE = Duration.ofMillis(700);
    private static final Duration TOLERANCE = Duration.ofSeconds(8); // The machine may be busy.
    private static final List<Fault> FAULTS = List.of(
            Fault.resetBeforeResponse(),
            Fault.resetAfterApplying(),
            Fault.stallBeforeHead(),
            Fault.stallAfterApplying(),
            Fault.goAway(),
            Fault.delay(Duration.ofMillis(300)),
            Fault.status(14, "etcdserver: no leader"),
            Fault.answer(502, "Bad Gateway"));

    enum Operation {
        GET,
        PUT,
        PUT_ONCE
    }

    enum Mishap {
        KILL,
        PAUSE,
        ISOLATE,
        RESET,
        FAIL_REQUESTS,
        REPAIR
    }

    /** Something happens to a member, and then some calls run side by side. */
    record Step(Mishap mishap, int member, Fault fault, List<Operation> calls) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Mishap> mishaps =
                Arbitraries.oneOf(Arbitraries.just(Mishap.FAIL_REQUESTS), Arbitraries.of(Mishap.class));
        return Combinators.combine(
                        mishaps,
                        Arbitraries.integers().between(0, MEMBERS - 1),
                        Arbitraries.of(FAULTS),
                        Arbitraries.of(Operation.class).list().ofMinSize(1).ofMaxSize(5))
                .as(Step::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(6);
    }

    @Property(tries = 15)
    void randomFaults_outcomesAreTrueAndWatchIsComplete(@ForAll("steps") List<Step> steps) throws Exception {
        Writes writes = new Writes();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(MEMBERS);
                EtcdClient client = V3Clients.builder()
                        .endpoints(etcd.endpoints())
                        .responseTimeout(Duration.ofMillis(200))
                        .build()) {
            eventually().until(() -> writes.get(client.kv()).isEmpty());
            Watcher watcher = client.kv().watch(Writes.RANGE, WatchOptions.after(1));
            Kv kv = client.withDeadline(DEADLINE).kv();
            Damage damage = new Damage(etcd, new HashMap<>());
            for (Step step : steps) {
                damage.apply(step);
                List<Callable<Optional<EtcdException>>> calls = step.calls().stream()
                        .map(operation -> call(operation, writes, kv))
                        .toList();
                for (Future<?> call :
                        threads.invokeAll(calls, DEADLINE.plus(TOLERANCE).toMillis(), TimeUnit.MILLISECONDS)) {
                    assertThat(call).as("a call that ends in time").isNotCancelled();
                    call.get();
                }
            }
            damage.repair();

            eventually().until(() -> writes.put(client.kv()).isEmpty());
            List<KeyValue> stored = eventually()
                    .until(() -> client.kv().get(Get.range(Writes.RANGE)).entries(), all -> true);
            writes.assertAgreeWith(stored, watcher);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Callable<Optional<EtcdException>> call(Operation operation, Writes writes, Kv kv) {
        return () -> switch (operation) {
            case GET -> writes.get(kv);
            case PUT -> writes.put(kv);
            case PUT_ONCE -> writes.put(kv.exactlyOnce());
        };
    }

    /** Applies steps to a cluster, and remembers how to bring each stopped member back. */
    private record Damage(EmbeddedEtcd etcd, Map<EmbeddedMember, Runnable> stopped) {
        void apply(Step step) {
            EmbeddedMember member = etcd.members().get(step.member());
            Runnable start = stopped.remove(member);
            if (start != null) {
                start.run();
            }
            switch (step.mishap()) {
                case KILL -> {
                    member.kill();
                    stopped.put(member, member::restart);
                }
                case PAUSE -> {
                    member.pause();
                    stopped.put(member, member::resume);
                }
                case ISOLATE -> member.isolate();
                case RESET -> member.resetConnections();
                case FAIL_REQUESTS -> etcd.faults().next(1 + step.member()).inject(step.fault());
                case REPAIR -> repair();
            }
        }

        void repair() {
            etcd.faults().clear();
            stopped.values().forEach(Runnable::run);
            stopped.clear();
            etcd.heal();
        }
    }
}
