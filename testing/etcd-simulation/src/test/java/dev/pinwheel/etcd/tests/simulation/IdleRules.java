package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.EVERYTHING_ENDS;

import dev.pinwheel.etcd.tests.simulation.world.Hindrance;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a client sends little while nothing happens, probes and logins included. Nothing happens in the last
 * seconds of a script whose cluster has had no fault, however slow it is.
 */
final class IdleRules {

    /** A request of a client, or a message on one of its streams. */
    record Sent(String client, String method, Duration time) {}

    /** How long the work of a call or of a change in the store may go on in the background. */
    private static final Duration AFTER_EFFECTS = Duration.ofSeconds(2);

    /** The watches that a compaction has ended are created again one by one. On a slow day, that is ten round trips. */
    private static final Duration AFTER_SLOW_COMPACTION = Duration.ofSeconds(6);

    private static final Duration SHORTEST_REST = Duration.ofSeconds(2);

    /**
     * The streams of watches and of leases can use two members. Each gets a probe, and the watches ask for progress.
     */
    private static final int IN_A_SECOND = 3;

    /** A new token, a new stream, and the watches on it. */
    private static final int ONCE = 6;

    /** Both connections are probed four times a second while a request waits for that token. */
    private static final int FOR_A_SLOW_LOGIN = 8;

    /**
     * A slow request for a lease looks like a stopped member. So six addresses get two probes each: at once (F13.8),
     * and again 5 s later (O3).
     */
    private static final int FOR_A_SLOW_LEASE = 24;

    /** A contender watches its own key and the one before it, and has to create these watches on that stream, too. */
    private static final int FOR_A_CONTENDER = 2;

    /**
     * A mirror reads every 5 s. It then asks for progress until a report comes, because etcd drops such requests, and
     * after 300 ms it compares its range instead.
     */
    private static final int FOR_A_MIRROR = 8;

    /** The calls that open a mirror. */
    private static final Set<String> MIRRORING = Set.of("mirror", "observe", "shards");

    private IdleRules() {}

    static void check(Judge judge) {
        Journal journal = judge.journal;
        if (!journal.healed.hasCome()
                || !journal.disturbances.stream().allMatch(one -> one.kind() == Disturbance.Kind.SLOW)) {
            return;
        }
        Duration to = journal.healed.time();
        Duration from = lastActivity(judge, to).plus(AFTER_EFFECTS);
        if (to.minus(from).compareTo(SHORTEST_REST) >= 0 && !followsSlowCompaction(judge, from, to)) {
            journal.requests.keySet().stream()
                    .filter(client -> !mayHaveBacklog(journal, client))
                    .sorted()
                    .forEach(client -> check(judge, client, from, to));
        }
    }

    private static boolean followsSlowCompaction(Judge judge, Duration from, Duration to) {
        return !judge.journal.disturbances.isEmpty()
                && judge.past.compactedAt(new Moment(to, Long.MAX_VALUE))
                        > judge.past.compactedAt(new Moment(from.minus(AFTER_SLOW_COMPACTION), Long.MAX_VALUE));
    }

    /** With two permits and slow responses, the work that calls have left behind takes many seconds. */
    private static boolean mayHaveBacklog(Journal journal, String client) {
        return journal.settings.get(client).hasFewPermits() && !journal.disturbances.isEmpty();
    }

    /** Renewals and the removal of unused leases are left out, because their number depends on the leases. */
    private static void check(Judge judge, String client, Duration from, Duration to) {
        Map<String, Long> byMethod = judge.journal.notes(Sent.class).stream()
                .filter(sent -> sent.client().equals(client) && !sent.method().startsWith("Lease/"))
                .filter(sent -> sent.time().compareTo(from) >= 0 && sent.time().compareTo(to) < 0)
                .collect(Collectors.groupingBy(Sent::method, TreeMap::new, Collectors.counting()));
        long count = byMethod.values().stream().mapToLong(Long::longValue).sum();
        long waiting = judge.journal.calls.stream()
                .filter(call -> call.client.equals(client) && call.contendsFor.isPresent())
                .filter(call -> call.start.isBefore(to) && !call.end.isBefore(to))
                .count();
        long mirrors = judge.journal.calls.stream()
                .filter(call -> call.client.equals(client) && MIRRORING.contains(call.name) && call.start.isBefore(to))
                .count();
        long keys = judge.journal.registrations.stream() // Each is read every 30 s.
                .filter(key -> key.opening().client.equals(client) && key.closing.isAfter(from))
                .count();
        boolean hasSlowLogin = judge.journal.disturbances.stream()
                .anyMatch(one -> one.name().equals(Hindrance.Kind.SLOW_LOGIN.name()) && one.meets(client, from, to));
        boolean hasSlowLease = !judge.journal.disturbances.isEmpty()
                && judge.journal.notes(Sent.class).stream()
                        .filter(sent ->
                                sent.client().equals(client) && sent.method().startsWith("Lease/"))
                        .anyMatch(sent -> sent.time().compareTo(from.minusSeconds(1)) >= 0
                                && sent.time().compareTo(to) < 0);
        judge.count("idle clients");
        judge.require(
                count
                        <= ONCE
                                + (hasSlowLogin ? FOR_A_SLOW_LOGIN : 0)
                                + (hasSlowLease ? FOR_A_SLOW_LEASE : 0)
                                + FOR_A_CONTENDER * waiting
                                + FOR_A_MIRROR * mirrors
                                + keys
                                + IN_A_SECOND * to.minus(from).toMillis() / 1000,
                EVERYTHING_ENDS,
                judge.journal.disturbances.isEmpty()
                        ? "an idle client sends many requests"
                        : "an idle client sends more because the cluster is slow",
                client + " sends " + byMethod + " from " + from + " to " + to);
    }

    private static Duration lastActivity(Judge judge, Duration until) {
        List<Duration> times = Stream.of(
                        Stream.of(Duration.ZERO),
                        judge.journal.calls.stream().flatMap(call -> Stream.of(call.start.time(), call.end.time())),
                        judge.past.entries().stream().map(Past.Entry::time))
                .flatMap(stream -> stream)
                .filter(time -> time.compareTo(until) < 0)
                .toList();
        return Collections.max(times);
    }
}
