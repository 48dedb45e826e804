package dev.pinwheel.etcd.internal.v3.once;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.v3.once.ModelStore.Kind;
import dev.pinwheel.etcd.internal.v3.once.ModelWorld.RareFault;
import dev.pinwheel.etcd.internal.v3.once.ModelWorld.Setup;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Model-checks two consecutive exactly-once writes. It explores every ordering of delayed, lost and rejected requests,
 * combined with changing conditions, a deleted guard key, compaction and a restore from backup.
 */
@Tag("slow")
class ModelCheckTest {
    private static final Set<RareFault> LOSS = EnumSet.of(RareFault.GUARD_DELETED, RareFault.COMPACTED);
    private static final Set<RareFault> RESTORE =
            EnumSet.of(RareFault.BACKED_UP, RareFault.RESTORED, RareFault.WRITTEN_BY_OTHERS);
    private static final Set<RareFault> REFUSED_FENCE = EnumSet.of(RareFault.FENCE_REFUSED, RareFault.COMPACTED);

    private static final Set<RareFault> FULL = EnumSet.of(RareFault.OUT_OF_SPACE, RareFault.COMPACTED);
    private static final Set<RareFault> PROXY = EnumSet.of(RareFault.FALSE_REFUSAL, RareFault.REPEATED_BY_PROXY);

    private final Fingerprint.Seen seen = new Fingerprint.Seen();
    private final Deque<ModelWorld.Step> path = new ArrayDeque<>();

    private static final class ViolationException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private ViolationException(String message) {
            super(message);
        }
    }

    @Test
    void writes_whateverHappens_takeEffectOnceOrNotAtAll() {
        long states = explore(new Setup(ProtocolVariant.ALL, List.of(Kind.PLAIN, Kind.PLAIN), 2, LOSS))
                + explore(new Setup(ProtocolVariant.ALL, List.of(Kind.PLAIN, Kind.PLAIN), 2, RESTORE))
                + explore(new Setup(ProtocolVariant.ALL, List.of(Kind.CONDITIONAL), 2, LOSS))
                + explore(new Setup(ProtocolVariant.ALL, List.of(Kind.CONDITIONAL, Kind.PLAIN), 2, Set.of()))
                + explore(new Setup(ProtocolVariant.ALL, List.of(Kind.BOTH_BRANCHES_WRITE), 2, REFUSED_FENCE))
                + explore(new Setup(ProtocolVariant.ALL, List.of(Kind.PLAIN, Kind.PLAIN), 2, FULL))
                + explore(new Setup(ProtocolVariant.ALL, List.of(Kind.PLAIN, Kind.PLAIN), 2, PROXY));
        System.out.println("exactly-once writes: explored " + states + " states");
        assertThat(states).isGreaterThan(50_000);
    }

    @ParameterizedTest
    @Tag("full")
    @EnumSource
    void twoWritesOfEachKind(Kind first) {
        long states = 0;
        for (Kind second : Kind.values()) {
            for (Set<RareFault> faults : List.of(LOSS, RESTORE, REFUSED_FENCE, FULL, PROXY)) {
                states += explore(new Setup(ProtocolVariant.ALL, List.of(first, second), 2, faults));
            }
        }
        states += explore(new Setup(ProtocolVariant.ALL, List.of(first), 3, LOSS));
        System.out.println("exactly-once writes, first " + first + ": explored " + states + " states");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ALL")
    void protocolWithoutOneRule_isFoundWrong(ProtocolVariant variant) {
        assertThat(Stream.of(PROXY, LOSS, RESTORE, FULL)
                        .flatMap(faults ->
                                violation(new Setup(variant, List.of(Kind.CONDITIONAL, Kind.PLAIN), 2, faults)))
                        .findFirst())
                .isPresent();
    }

    private static Stream<String> violation(Setup setup) {
        try {
            explore(setup);
            return Stream.empty();
        } catch (ViolationException violation) {
            return Stream.of(violation.getMessage());
        }
    }

    private static long explore(Setup setup) {
        ModelCheckTest check = new ModelCheckTest();
        check.explore(ModelWorld.begin(), setup);
        return check.seen.size();
    }

    private void explore(ModelWorld world, Setup setup) {
        if (!seen.add(world.fingerprint())) {
            return;
        }
        world.violation(setup.variant()).ifPresent(wrong -> {
            throw new ViolationException(wrong + ", after " + path);
        });
        world.next(setup, (step, next) -> {
            path.addLast(step);
            explore(next, setup);
            path.removeLast();
        });
    }
}
