package dev.pinwheel.etcd.internal.v3.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests how calls are batched into shared transactions (K8). */
class JoinerProperties {
    private static final JoinRules RULES = new JoinRules(2, 1, 3, Duration.ofNanos(2), Duration.ofNanos(5), 4, false);
    private static final int BODY_LIMIT = Integer.MAX_VALUE;

    private static final class Call extends Joinable {
        Call(Object scope, int key, long size) {
            super(scope, Optional.of(Bytes.utf8("k" + key)), size);
        }
    }

    /** Drives a {@code Joiner}, and checks the ordering and size limits of every batch that it produces. */
    private static final class Owner {
        final Joiner<Call> joiner = new Joiner<>(RULES, BODY_LIMIT);
        final List<Call> open = new ArrayList<>();
        final List<Call> held = new ArrayList<>();
        final List<List<Call>> requests = new ArrayList<>();
        final List<Call> repeated = new ArrayList<>();
        long now;

        void send() {
            for (List<Call> next = joiner.next(++now); !next.isEmpty(); next = joiner.next(now)) {
                Object scope = next.get(0).scope;
                assertThat(next).hasSizeLessThanOrEqualTo(RULES.maxCalls()).allMatch(call -> call.scope.equals(scope));
                assertThat(next)
                        .noneMatch(held::contains)
                        .noneMatch(this::isSent)
                        .allMatch(this::isFirstOfItsKey);
                assertThat(next.stream().mapToLong(call -> call.size).sum()).isLessThanOrEqualTo(BatchSize.MAX_BYTES);
                requests.add(next);
                assertThat(requests)
                        .filteredOn(calls -> calls.get(0).scope.equals(scope))
                        .hasSizeLessThanOrEqualTo(repeated.containsAll(next) ? 32 : RULES.maxRequests());
            }
        }

        boolean isSent(Call call) {
            return requests.stream().anyMatch(calls -> calls.contains(call));
        }

        boolean isFirstOfItsKey(Call call) {
            return open.stream().filter(other -> Objects.equals(other.key, call.key)).findFirst().stream()
                    .anyMatch(call::equals);
        }

        void remove(Call call) {
            assertThat(joiner.remove(call)).isTrue();
            open.remove(call);
        }

        void end(int request, boolean isRefused) {
            List<Call> calls = requests.remove(request);
            joiner.onRequestEnded(calls);
            repeated.addAll(calls);
            calls.forEach(isRefused ? call -> joiner.requeue(call, (calls.size() + 1) / 2) : this::remove);
        }
    }

    @Property(tries = 100)
    void anyEvents_keepOrderAndLimitsAndLoseNoCall(@ForAll long seed) {
        Random random = new Random(seed);
        Owner owner = new Owner();
        for (int step = 0; step < 100; step++) {
            int event = random.nextInt(10);
            if (event < 4) {
                Call call = new Call(random.nextInt(4) / 3, random.nextInt(12), random.nextInt(500_000));
                owner.open.add(call);
                owner.held.add(call);
                owner.joiner.add(call);
            } else if (event < 8 && !owner.held.isEmpty()) {
                owner.joiner.markReady(owner.held.remove(random.nextInt(owner.held.size())));
            } else if (event == 8 && !owner.requests.isEmpty()) {
                owner.end(random.nextInt(owner.requests.size()), random.nextBoolean());
            } else if (event == 9) {
                owner.open.stream()
                        .filter(call -> !owner.isSent(call))
                        .skip(random.nextInt(5))
                        .findFirst()
                        .ifPresent(owner::remove);
            }
            owner.send();
        }
        owner.held.forEach(owner.joiner::markReady);
        owner.held.clear();
        for (owner.send(); !owner.requests.isEmpty(); owner.send()) {
            owner.end(0, false);
        }
        assertThat(owner.open).isEmpty();
        assertThat(owner.joiner.due()).isEmpty();
    }

    @Test
    void limits_areThoseOfEtcd() {
        assertThat(filled(JoinRules.PUTS, 1).next(0)).hasSize(128);
        assertThat(filled(JoinRules.EXACTLY_ONCE, 1).next(0)).hasSize(127);
        assertThat(filled(JoinRules.PUTS, 2 * BatchSize.MAX_BYTES).next(0)).hasSize(1);
    }

    @Test
    void tooLargeTransaction_makesTheNextOnesSmaller() {
        Joiner<Call> joiner = filled(JoinRules.PUTS, 1);
        assertThat(joiner.onRefused(joiner.next(0), new RefusedException(Reason.TOO_LARGE, "too many")))
                .isEqualTo(64);
        assertThat(joiner.next(0)).hasSize(64);
    }

    @Test
    void size_afterARefusalOrLargeValues_recovers() {
        BatchSize size = new BatchSize(128, BODY_LIMIT);
        size.onResponse(BatchSize.MAX_BYTES / 4);
        assertThat(size.calls()).isEqualTo(4);
        size.onTooLarge(2);
        assertThat(size.calls()).isEqualTo(1);
        for (int i = 0; i < 2_000; i++) {
            size.onResponse(100);
            size.onRequestEnded();
        }
        assertThat(size.calls()).isEqualTo(128);
    }

    private static Joiner<Call> filled(JoinRules rules, long size) {
        Joiner<Call> joiner = new Joiner<>(rules, BODY_LIMIT);
        IntStream.range(0, 300).mapToObj(i -> new Call("", i, size)).forEach(call -> {
            joiner.add(call);
            joiner.markReady(call);
        });
        return joiner;
    }
}
