package dev.pinwheel.etcd.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.failover.FailoverCall.Reason;
import dev.pinwheel.etcd.internal.failover.Results.Failed;
import dev.pinwheel.etcd.testing.Sampled;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/** Compares the failover logic with a simple model, using random sequences of attempt results (F3 to F8, F12, F14). */
@Tag(Sampled.TAG)
class FailoverCallProperties {

    /** The result of one scripted attempt. */
    enum Ends {
        RESPONSE,
        NOT_SENT,
        INTERRUPTED,
        SERVER_FAILURE,
        SILENT,
        UNREACHABLE,
        INVALID_RESPONSE,
        DEADLINE,
        CANCELLED;

        boolean mayHaveBeenReceived() {
            return this != NOT_SENT && this != UNREACHABLE;
        }

        /** Returns why the call was aborted, or empty if this result does not abort it. */
        Optional<Reason> reason() {
            return this == DEADLINE
                    ? Optional.of(Reason.DEADLINE)
                    : this == CANCELLED ? Optional.of(Reason.CANCELLED) : Optional.empty();
        }

        Failed at(URI endpoint) {
            return switch (this) {
                case NOT_SENT -> Results.notSent(endpoint);
                case SERVER_FAILURE -> Results.serverFailure(endpoint);
                case SILENT -> Results.silent(endpoint);
                case UNREACHABLE -> Results.unreachable(endpoint);
                default -> Results.interrupted(endpoint);
            };
        }
    }

    /** A test case: the endpoints, the kind of call, and the result of each attempt. The last result repeats. */
    record Script(EndpointRing ring, CallKind kind, List<Ends> attempts) {
        Ends attempt(int turn) {
            return attempts.get(Math.min(turn, attempts.size() - 1));
        }
    }

    /**
     * The record of a finished call.
     *
     * @param call the call's final state
     * @param change the update that the call applies to the endpoint ring
     */
    record Run(List<URI> tried, List<Ends> how, FailoverCall call, UnaryOperator<EndpointRing> change) {
        Ends last() {
            return how.get(how.size() - 1);
        }

        URI lastTried() {
            return tried.get(tried.size() - 1);
        }

        boolean hasResponse() {
            return last() == Ends.RESPONSE || last() == Ends.INVALID_RESPONSE;
        }
    }

    @Property(tries = 5_000) // F3, F14
    void endpoints_areTriedOnce_fromThePin_suspectsLast(@ForAll("scripts") Script script) {
        assertThat(plainOrder(script.ring())).startsWith(drive(script).tried().toArray(URI[]::new));
    }

    @Property(tries = 5_000) // F5, F6
    void write_isNotSentAgain_onceItMayHaveBeenReceived(@ForAll("scripts") Script script) {
        Run run = drive(script);
        long mayHaveBeenReceived =
                run.how().stream().filter(Ends::mayHaveBeenReceived).count();

        if (!script.kind().isRetrySafe()) {
            assertThat(mayHaveBeenReceived).isLessThanOrEqualTo(1);
        }
        if (!run.hasResponse()
                && run.last().reason().isEmpty()
                && run.call().reasonToGiveUp().equals(Optional.of(Reason.EXHAUSTED))) {
            assertThat(run.tried())
                    .as("it gave up only when all had failed")
                    .hasSameSizeAs(script.ring().endpoints());
        }
    }

    @Property(tries = 5_000) // F8
    void failures_areKeptInOrder_andProveTheOutcome(@ForAll("scripts") Script script) {
        Run run = drive(script);

        if (!run.hasResponse()) {
            FailoverCall end = run.call();
            assertThat(end.failures()).extracting(EndpointFailure::endpoint).isEqualTo(run.tried());
            boolean isProved = !script.kind().isWrite() || run.how().stream().noneMatch(Ends::mayHaveBeenReceived);
            assertThat(end.outcome()).isEqualTo(isProved ? Outcome.NOT_APPLIED : Outcome.UNKNOWN);
        }
    }

    @Property(tries = 5_000) // F7, F8, F12, F14
    void nextCall_startsWhereTheModelSays(@ForAll("scripts") Script script) {
        Run run = drive(script);
        RingHolder ringHolder = new RingHolder(script.ring());

        ringHolder.report(script.ring(), run.change());

        assertThat(ringHolder.current().fromPin()).isEqualTo(plainOrderAfter(script, run));
    }

    @Property(tries = 2_000) // F7
    void replacedRing_isNotChangedByEarlierCalls(@ForAll("scripts") Script script) {
        EndpointRing next = new EndpointRing(List.of(URI.create("http://new:2379")), 0, Set.of());
        RingHolder ringHolder = new RingHolder(script.ring());
        Run run = drive(script);
        ringHolder.replace(next);

        ringHolder.report(script.ring(), run.change());

        assertThat(ringHolder.current()).isEqualTo(next);
    }

    private static Run drive(Script script) {
        FailoverCall call = FailoverCall.on(script.ring(), script.kind());
        List<URI> tried = new ArrayList<>();
        List<Ends> how = new ArrayList<>();
        while (true) {
            URI endpoint = call.endpoint();
            Ends ends = script.attempt(tried.size());
            tried.add(endpoint);
            how.add(ends);
            if (ends == Ends.RESPONSE) {
                return new Run(tried, how, call, call.changeAfterResponse());
            }
            if (ends == Ends.INVALID_RESPONSE) {
                return new Run(tried, how, call, call.changeAfterInvalidResponse());
            }
            call = ends.at(endpoint).of(call);
            Optional<Reason> end = ends.reason().or(call::reasonToGiveUp);
            if (end.isPresent()) {
                return new Run(tried, how, call, call.changeAfter(end.get()));
            }
        }
    }

    // The reference model starts here. It computes the expected endpoint order with plain lists.

    private static List<URI> plainOrder(EndpointRing ring) {
        return plainOrder(ring.endpoints(), ring.pin(), List.copyOf(ring.suspects()));
    }

    private static List<URI> plainOrder(List<URI> endpoints, int pin, List<URI> suspects) {
        List<URI> round = new ArrayList<>(endpoints.subList(pin, endpoints.size()));
        round.addAll(endpoints.subList(0, pin));
        List<URI> order = new ArrayList<>(round);
        order.removeAll(suspects);
        round.retainAll(suspects);
        order.addAll(round);
        return order;
    }

    private static List<URI> plainOrderAfter(Script script, Run run) {
        List<URI> endpoints = script.ring().endpoints();
        int pin = script.ring().pin();
        List<URI> suspects = new ArrayList<>(script.ring().suspects());
        for (int i = 0; i < run.tried().size(); i++) {
            boolean wasSilent = run.how().get(i) == Ends.SILENT || run.how().get(i) == Ends.UNREACHABLE;
            if (wasSilent && !suspects.contains(run.tried().get(i))) {
                suspects.add(run.tried().get(i));
            }
        }
        if (suspects.size() < endpoints.size()
                && suspects.size() > script.ring().suspects().size()) {
            pin = endpoints.indexOf(plainOrder(endpoints, pin, suspects).get(0));
        }
        int last = endpoints.indexOf(run.lastTried());
        if (run.last() == Ends.RESPONSE) {
            pin = last;
            suspects.remove(run.lastTried());
        } else if (run.last() == Ends.INVALID_RESPONSE || run.last() == Ends.DEADLINE) {
            pin = (last + 1) % endpoints.size();
        } else if (run.last() != Ends.CANCELLED
                && !script.kind().isRetrySafe()
                && run.last().mayHaveBeenReceived()) {
            pin = (last + 1) % endpoints.size();
        }
        return plainOrder(endpoints, pin, suspects);
    }

    @Provide
    Arbitrary<Script> scripts() {
        Arbitrary<EndpointRing> ringHolder = Combinators.combine(
                        Arbitraries.integers().between(1, 6),
                        Arbitraries.integers().between(0, 5),
                        Arbitraries.integers().between(0, 5).set().ofMaxSize(6))
                .as(Results::ring);
        Arbitrary<List<Ends>> attempts =
                Arbitraries.of(Ends.class).list().ofMinSize(1).ofMaxSize(6);
        return Combinators.combine(ringHolder, Arbitraries.of(CallKind.class), attempts)
                .as(Script::new);
    }
}
