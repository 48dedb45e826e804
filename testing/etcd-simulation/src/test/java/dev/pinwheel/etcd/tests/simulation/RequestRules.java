package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.EVERYTHING_ENDS;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that the requests for a call are bounded. A request does not name its call, so the rule compares the requests
 * of each second with the calls that the client may have worked on. A loop without a pause sends about 500.
 */
final class RequestRules {

    private static final int FOR_THE_CLIENT = 40;

    /** While no member has a leader, a request goes to each of up to six addresses ten times a second (F3). */
    private static final int FOR_A_CALL = 60;

    /** So does each revocation that a call or a lost lease has left behind. Five such refusals count as one. */
    private static final int REFUSALS_OF_A_REQUEST = 5;

    /** A grant in doubt leaves a revocation behind (L1.7). That may try six addresses, and a read confirms it. */
    private static final int FOR_A_LEASE = 7;

    /** In an election, each of up to six addresses gets ten probes in a row (F13.8). */
    private static final int PROBES = 300;

    /** The calls whose results go on reading by themselves. */
    private static final Set<String> FOLLOWERS = Set.of("mirror", "observe");

    private RequestRules() {}

    static void check(Judge judge) {
        judge.past.probes.forEach((client, times) -> times.stream()
                .collect(Collectors.groupingBy(Duration::toSeconds, TreeMap::new, Collectors.counting()))
                .forEach((second, count) -> judge.require(
                        count <= PROBES + FOR_A_CALL * waitsForCluster(judge.journal, client, second),
                        EVERYTHING_ENDS,
                        "a client probes without a pause",
                        client + " sends " + count + " in second " + second)));
        judge.journal.requests.forEach((client, times) -> times.stream()
                .collect(Collectors.groupingBy(Duration::toSeconds, TreeMap::new, Collectors.counting()))
                .forEach((second, count) -> {
                    if (count > FOR_THE_CLIENT) {
                        check(judge, client, Duration.ofSeconds(second), count);
                    }
                }));
    }

    /** The requests of {@code awaitAvailable} look like probes, but each of these calls sends its own. */
    private static long waitsForCluster(Journal journal, String client, long second) {
        return journal.calls.stream()
                .filter(call -> call.client.equals(client) && call.name.equals("awaitAvailable"))
                .filter(call -> call.start.time().toSeconds() <= second
                        && call.end.time().toSeconds() >= second)
                .count();
    }

    /** Returns how many things can send requests without a call. A worker looks after each of its shards. */
    private static long openThings(Journal journal) {
        return journal.holdings.size()
                + journal.watches.size()
                + journal.registrations.size()
                + journal.calls.stream()
                        .filter(call -> FOLLOWERS.contains(call.name))
                        .count()
                + journal.notes(RecipeHold.class).size()
                + (long) RecipeHold.SHARDS
                        * journal.notes(RecipeHold.Joined.class).size();
    }

    /** The client can still be settling a call that has failed, and removing its leases. */
    private static void check(Judge judge, String client, Duration from, long count) {
        List<Call> calls = judge.journal.calls.stream()
                .filter(call -> call.client.equals(client) && call.start.isBefore(from.plusSeconds(1)))
                .filter(call -> !call.end.isBefore(from) || !call.hasReturned())
                .toList();
        long work = calls.stream()
                .mapToLong(call -> Math.max(call.size, call.parts.size()))
                .sum();
        long open = openThings(judge.journal);
        long refused = judge.past.withoutLeader.getOrDefault(client, List.of()).stream()
                .filter(time -> time.toSeconds() == from.toSeconds())
                .count();
        long ofRevocations = Math.max(0, refused - FOR_A_CALL * open); // Each open thing may have begun a read.
        long revoked = judge.past.revocations.getOrDefault(client, Map.of()).values().stream()
                .filter(times -> times.stream().anyMatch(time -> isInOrJustBefore(from, time)))
                .count();
        judge.require(
                count - refused + ofRevocations / REFUSALS_OF_A_REQUEST
                        <= FOR_THE_CLIENT + FOR_A_CALL * work + FOR_A_LEASE * revoked + 3L * open,
                EVERYTHING_ENDS,
                "a client sends far more requests than its calls need",
                client + " sends " + count + " in the second after " + from,
                calls.stream().limit(5).toList());
    }

    private static boolean isInOrJustBefore(Duration second, Duration time) {
        return time.toSeconds() == second.toSeconds() || time.toSeconds() == second.toSeconds() - 1;
    }
}
