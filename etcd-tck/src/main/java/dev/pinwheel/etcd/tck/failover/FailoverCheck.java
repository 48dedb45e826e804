package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.failover.Step.Operation;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs steps with a new cluster and a new client, and throws an AssertionError if an invariant is broken. */
public record FailoverCheck(TransportFactory factory, Timeouts timeouts, boolean checksResources) {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(8); // T4.6 says 5 s.
    private static final Duration QUICK_ELECTION = Duration.ofMillis(100);

    /** Runs steps of {@link RandomSteps.V2}. Some checks have upper limits in real time. */
    public void runV2(List<Step> steps, long seed) throws InterruptedException {
        runV2(steps, seed, true);
    }

    private void runV2(List<Step> steps, long seed, boolean checksTiming) throws InterruptedException {
        OpenResources resources = new OpenResources(factory);
        List<List<Call>> calls = calls(steps);
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(RandomSteps.MEMBERS)) {
            try (Workload workload = new V2Workload(cluster, resources, timeouts, flat(calls), seed, checksTiming)) {
                run(steps, calls, cluster, workload);
            }
            awaitRelease(
                    resources,
                    cluster.endpoints(),
                    checksTiming ? timeouts.scaled(RELEASE_TIMEOUT) : timeouts.longTimeout());
        }
    }

    /** Runs steps of {@link RandomSteps.V2} without the checks that a busy machine could fail. */
    public void runV2Untimed(List<Step> steps, long seed) throws InterruptedException {
        runV2(steps, seed, false);
    }

    /** Runs steps of {@link RandomSteps.V3}, with a watch that is open from the start. */
    public void runV3(List<Step> steps, long seed) throws InterruptedException {
        OpenResources resources = new OpenResources(factory);
        List<Step> all = new ArrayList<>(steps);
        all.add(0, new Step.Calls(List.of(Operation.WATCH)));
        List<List<Call>> calls = calls(all);
        try (EmbeddedEtcd cluster = EmbeddedEtcd.builder()
                .members(RandomSteps.MEMBERS)
                .electionTimeout(QUICK_ELECTION)
                .start()) {
            try (Workload workload = new V3Workload(cluster, resources, timeouts, flat(calls), seed)) {
                run(all, calls, cluster, workload);
            }
            awaitRelease(resources, cluster.endpoints(), timeouts.longTimeout());
        }
    }

    /** Returns the calls of each step. */
    private static List<List<Call>> calls(List<Step> steps) {
        List<List<Call>> calls = new ArrayList<>();
        int number = 0;
        for (Step step : steps) {
            List<Call> together = new ArrayList<>();
            if (step instanceof Step.Calls some) {
                for (Operation operation : some.operations()) {
                    together.add(new Call(number++, operation));
                }
            }
            calls.add(together);
        }
        return calls;
    }

    private static List<Call> flat(List<List<Call>> calls) {
        return calls.stream().flatMap(List::stream).toList();
    }

    private void run(List<Step> steps, List<List<Call>> calls, EmbeddedEtcd cluster, Workload workload)
            throws InterruptedException {
        FaultInjector faults = new FaultInjector(cluster);
        List<CallResult> all = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            faults.apply(steps.get(i));
            List<CallResult> results = runTogether(calls.get(i), workload);
            results.forEach(Invariants::checkFailure);
            workload.checkEnded(results);
            all.addAll(results);
        }
        faults.apply(new Step.Repair()); // Resumed members now apply their queued requests.
        workload.checkEffects(all);
    }

    private List<CallResult> runTogether(List<Call> calls, Workload workload) throws InterruptedException {
        List<FutureTask<CallResult>> tasks = new ArrayList<>();
        for (Call call : calls) {
            FutureTask<CallResult> task = new FutureTask<>(() -> CallResult.of(call, workload));
            tasks.add(task);
            DaemonThread.start("tck-caller", task);
        }
        List<CallResult> results = new ArrayList<>();
        for (FutureTask<CallResult> task : tasks) {
            try {
                results.add(task.get(timeouts.longTimeout().toNanos(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException hung) {
                throw new AssertionError(
                        "F12: expected every call to finish, but this one hung: " + calls.get(results.size()), hung);
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return results;
    }

    private void awaitRelease(OpenResources resources, List<URI> endpoints, Duration timeout)
            throws InterruptedException {
        if (!checksResources) {
            return;
        }
        long started = System.nanoTime();
        List<String> open = resources.find(endpoints);
        while (!open.isEmpty()) {
            if (System.nanoTime() - started > timeout.toNanos()) {
                throw new AssertionError(
                        "expected closing the client to release all threads and sockets, but these remain: " + open);
            }
            timeouts.pause(Duration.ofMillis(5));
            open = resources.find(endpoints);
        }
    }
}
