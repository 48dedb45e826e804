package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.tck.failover.Step.Operation;
import java.util.EnumSet;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ArbitrarySupplier;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;

/** Generates the steps of a random test: about as many calls as faults. */
public final class RandomSteps {
    static final int MEMBERS = 3;

    private RandomSteps() {}

    /** Steps for the v2 API. */
    public static final class V2 implements ArbitrarySupplier<List<Step>> {
        @Override
        public Arbitrary<List<Step>> get() {
            Arbitrary<Operation> operation = Arbitraries.of(EnumSet.range(Operation.GET, Operation.CREATE_IN_ORDER));
            Arbitrary<RequestFault> fault =
                    Arbitraries.of(EnumSet.range(RequestFault.RESET_ON_CONNECT, RequestFault.HUGE_BODY));
            Arbitrary<Step> oneCall = operation.map(one -> new Step.Calls(List.of(one)));
            Arbitrary<Step> calls = operation.list().ofMinSize(2).ofMaxSize(4).map(Step.Calls::new);
            Arbitrary<Step> failNext =
                    Combinators.combine(member(), requests(), fault).as(Step.FailNext::new);
            return Arbitraries.frequencyOf(
                            Tuple.of(7, oneCall), Tuple.of(1, calls), Tuple.of(4, failNext), Tuple.of(4, outage()))
                    .list()
                    .ofMinSize(2)
                    .ofMaxSize(15);
        }
    }

    /** Steps for the v3 API. Plain puts and lost responses are frequent, because the client cannot repair those. */
    public static final class V3 implements ArbitrarySupplier<List<Step>> {
        @Override
        public Arbitrary<List<Step>> get() {
            Arbitrary<Operation> other = Arbitraries.of(EnumSet.complementOf(
                    EnumSet.of(Operation.SET, Operation.COMPARE_AND_SWAP, Operation.CREATE_IN_ORDER)));
            Arbitrary<Operation> operation =
                    Arbitraries.frequencyOf(Tuple.of(1, Arbitraries.just(Operation.SET)), Tuple.of(2, other));
            Arbitrary<RequestFault> fault = Arbitraries.frequency(
                    Tuple.of(4, RequestFault.RESET_AFTER_APPLYING),
                    Tuple.of(3, RequestFault.STALL_AFTER_APPLYING),
                    Tuple.of(1, RequestFault.RESET_BEFORE_RESPONSE),
                    Tuple.of(1, RequestFault.STALL_BEFORE_HEAD),
                    Tuple.of(1, RequestFault.GO_AWAY),
                    Tuple.of(1, RequestFault.LATE_RESPONSE),
                    Tuple.of(1, RequestFault.NO_LEADER_STATUS),
                    Tuple.of(1, RequestFault.BAD_GATEWAY));
            Arbitrary<Step> failNext = Combinators.combine(requests(), fault).as(Step.FailNextAnywhere::new);
            Arbitrary<Step> calls = operation.list().ofMinSize(1).ofMaxSize(5).map(Step.Calls::new);
            return Arbitraries.frequencyOf(
                            Tuple.of(11, calls),
                            Tuple.of(5, failNext),
                            Tuple.of(3, outage()),
                            Tuple.of(1, member().<Step>map(Step.Isolate::new)),
                            Tuple.of(1, member().<Step>map(Step.ResetConnections::new)))
                    .list()
                    .ofMinSize(1)
                    .ofMaxSize(20)
                    .withSizeDistribution(RandomDistribution.uniform());
        }
    }

    /** Generates the start or the end of an outage. */
    private static Arbitrary<Step> outage() {
        return Arbitraries.oneOf(List.<Arbitrary<? extends Step>>of(
                member().map(Step.Refuse::new),
                member().map(Step.KillOrRestart::new),
                member().map(Step.PauseOrResume::new),
                Arbitraries.create(Step.Repair::new)));
    }

    private static Arbitrary<Integer> member() {
        return Arbitraries.integers().between(0, MEMBERS - 1);
    }

    private static Arbitrary<Integer> requests() {
        return Arbitraries.integers().between(1, 2);
    }
}
