package dev.pinwheel.etcd.internal.v3.once;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** Which puts share a transaction. */
class PutSelectionProperties {
    private static final Arbitrary<Bytes> KEYS =
            Arbitraries.integers().between(1, 6).map(number -> Bytes.utf8("k" + number));

    private record Waiting(Bytes key, long size, Object scope, boolean isLate, boolean isReady, int number)
            implements PutSelection.Candidate {}

    @Provide
    Arbitrary<List<Waiting>> queues() {
        Arbitrary<Long> sizes = Arbitraries.longs().between(1, PutSelection.MOST_BYTES / 2);
        Arbitrary<String> scopes = Arbitraries.of("", "", "team/");
        Arbitrary<Boolean> late = Arbitraries.of(false, false, false, true);
        Arbitrary<Boolean> ready = Arbitraries.of(true, true, true, false);
        return Combinators.combine(KEYS, sizes, scopes, late, ready, Arbitraries.integers())
                .as(Waiting::new)
                .list()
                .ofMaxSize(12);
    }

    @Provide
    Arbitrary<Set<Bytes>> busy() {
        return KEYS.set().ofMaxSize(4);
    }

    @Property
    void chosenPuts_fitIntoOneTransaction(@ForAll("queues") List<Waiting> queue, @ForAll("busy") Set<Bytes> busy) {
        List<Waiting> chosen = PutSelection.next(queue, busy);
        assertThat(chosen).extracting(Waiting::key).doesNotHaveDuplicates().allMatch(key -> !busy.contains(key));
        assertThat(chosen).extracting(Waiting::isLate).doesNotContain(true);
        assertThat(chosen).extracting(Waiting::isReady).doesNotContain(false);
        assertThat(new HashSet<>(chosen.stream().map(Waiting::scope).toList())).hasSizeLessThan(2);
        assertThat(chosen.stream().mapToLong(Waiting::size).sum()).isLessThanOrEqualTo(PutSelection.MOST_BYTES);
    }

    @Property
    void putsOfOneKey_keepTheirOrder(@ForAll("queues") List<Waiting> queue, @ForAll("busy") Set<Bytes> busy) {
        List<Waiting> inTime = queue.stream().filter(put -> !put.isLate()).toList();
        for (Waiting put : PutSelection.next(queue, busy)) {
            assertThat(inTime.stream()
                            .filter(other -> other.key().equals(put.key()))
                            .findFirst())
                    .containsSame(put);
        }
    }

    @Property
    void eachPutInTime_isChosenInTheEnd(@ForAll("queues") List<Waiting> queue) {
        List<Waiting> left =
                new ArrayList<>(queue.stream().filter(Waiting::isReady).toList());
        for (List<Waiting> chosen = PutSelection.next(left, Set.of());
                !chosen.isEmpty();
                chosen = PutSelection.next(left, Set.of())) {
            left.removeAll(chosen);
        }
        assertThat(left).allMatch(Waiting::isLate);
    }

    @Test
    void limits_areThoseOfEtcd() {
        List<Waiting> many = IntStream.range(0, 200)
                .mapToObj(i -> new Waiting(Bytes.utf8("k" + i), 1, "", false, true, i))
                .toList();
        assertThat(PutSelection.next(many, Set.of())).hasSize(127);
        Waiting large = new Waiting(Bytes.utf8("large"), 2 * PutSelection.MOST_BYTES, "", false, true, 0);
        assertThat(PutSelection.next(List.of(large, many.get(0)), Set.of())).containsExactly(large);
    }
}
