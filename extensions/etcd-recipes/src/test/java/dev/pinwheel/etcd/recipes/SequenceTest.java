package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.fault.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SequenceTest extends WithCluster {

    @Test
    void threadsOfTwoClients_getEachNumberOnce_withOneWriteForABlock() throws Exception {
        List<Callable<Long>> tasks = new ArrayList<>();
        for (Recipes process : List.of(recipes, others)) {
            tasks.addAll(Collections.nCopies(100, process.sequence("a", 10)::next));
        }
        List<Long> numbers = new ArrayList<>();
        for (Future<Long> number : threads.invokeAll(tasks)) {
            numbers.add(number.get());
        }

        assertThat(numbers)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 200).boxed().toList());
        assertThat(entries("a").get(0).version()).isEqualTo(20);
    }

    @Test
    void block_whoseResponseIsLost_isAGap() {
        Sequence sequence = recipes.sequence("a", 2);
        assertThat(List.of(sequence.next(), sequence.next())).containsExactly(1L, 2L);
        cluster.faults().next(1).matching(TRANSACTIONS).inject(Fault.resetAfterApplying());

        assertThatThrownBy(sequence::next).isInstanceOf(EtcdException.class);
        assertThat(sequence.next()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "1", "3", "4"})
    void next_afterTheKeyWentBack_throwsUntilItIsRaised(String value) {
        Sequence sequence = recipes.sequence("a", 2);
        assertThat(List.of(sequence.next(), sequence.next(), sequence.next())).containsExactly(1L, 2L, 3L);
        if (value.equals("deleted")) {
            other.kv().delete("a");
        } else {
            other.kv().put("a", value);
        }
        var lowered = entries("a");

        assertThat(sequence.next()).as("the rest of the block").isEqualTo(4);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(sequence::next)
                    .hasMessageContainingAll("sequence \"a\"", "has returned 4", "Set the key")
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        }
        assertThat(entries("a")).as("the key is not repaired").isEqualTo(lowered);

        other.kv().put("a", "5");
        assertThat(sequence.next()).isEqualTo(5);
    }
}
