package dev.pinwheel.etcd.tests.v3.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.tests.v3.members.ThreeMembers.State;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes random calls at three real members, without any fault. After each call, all members must be running and agree,
 * and a call that reported {@code NOT_APPLIED} must have changed nothing (K3.10, K3.11).
 *
 * <p>Pass {@code -Dtest.seed=7} to replay a seed, or {@code -Dtest.seed=new} to try new ones. etcd 3.4 is left out,
 * because the installed release may be too old to check the permissions of a nested transaction.
 */
@Tag("slow")
class MembersAgreeTest {
    private static final List<Long> FIXED_SEEDS = List.of(1L, 12L);
    private static final int NEW_SEEDS = 10;
    private static final int CALLS = 500;

    static Stream<Arguments> versionsAndSeeds() {
        String chosen = System.getProperty("test.seed", "");
        List<Long> seeds = switch (chosen) {
            case "" -> FIXED_SEEDS;
            case "new" -> new Random().longs(NEW_SEEDS).boxed().toList();
            default -> List.of(Long.parseLong(chosen));
        };
        return Stream.of("3.5", "3.6", "3.7")
                .flatMap(version -> seeds.stream().map(seed -> Arguments.of(version, seed)));
    }

    @ParameterizedTest(name = "etcd {0}, seed {1}")
    @MethodSource("versionsAndSeeds")
    void randomCalls_leaveAllMembersRunningAndEqual(String version, long seed) {
        try (ThreeMembers members = new ThreeMembers(version)) {
            members.connect();
            Dice dice = new Dice(seed);
            RandomCaller caller = new RandomCaller(members, dice);
            State state = members.agreedState();
            int changes = 0;
            for (int number = 1; number <= CALLS; number++) {
                try {
                    State next = callAndCheck(members, caller, state);
                    changes += next.applicationEntries().equals(state.applicationEntries()) ? 0 : 1;
                    state = next;
                } catch (AssertionError | RuntimeException failure) {
                    throw new AssertionError(
                            "call " + number + " of -Dtest.seed=" + seed + " " + dice.features() + " failed on etcd "
                                    + version + " at revision " + state.revision() + ": " + caller.lastCall(),
                            failure);
                }
            }
            assertThat(changes).as("calls that changed a key").isGreaterThan(CALLS / 50);

            members.restart(1);
            assertThat(members.agreedState().applicationEntries()).isEqualTo(state.applicationEntries());
        }
    }

    @Test // K3.10
    void contender_whoseRoleCoversOnlyPartOfTheQueue_isRejectedByAllMembers() {
        try (ThreeMembers members = new ThreeMembers("3.6")) {
            members.connect();
            // Includes each key that a contender can get, apart from the few lease IDs that begin with fffffff.
            KeyRange narrow = KeyRange.between("x/", "x/fffffff");
            members.root(0).auth().roles().grant(ThreeMembers.APP, PermissionType.READ_WRITE, narrow);
            State before = members.agreedState();

            assertThatThrownBy(() -> members.app(0).locks().acquire("x").close())
                    .isInstanceOf(RefusedException.class);
            assertThatThrownBy(
                            () -> members.app(0).elections().campaign("x", "me").close())
                    .isInstanceOf(RefusedException.class);

            assertThat(members.agreedState().revision()).isEqualTo(before.revision());
        }
    }

    private static State callAndCheck(ThreeMembers members, RandomCaller caller, State before) {
        boolean isRejected = false;
        try {
            caller.call(before.revision());
        } catch (IllegalArgumentException invalid) {
            isRejected = true;
        } catch (EtcdException failure) {
            isRejected = failure.outcome() == Outcome.NOT_APPLIED;
        }
        State after = members.agreedState();
        if (isRejected) {
            assertThat(after.applicationEntries())
                    .as("the keys after a rejected call")
                    .isEqualTo(before.applicationEntries());
        }
        return after;
    }
}
