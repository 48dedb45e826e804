package dev.pinwheel.etcd.internal.v3.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What the responses of a queue mean. The contender has the lease 0xff, and has entered at revision 7. */
class LockQueueTest {
    private static final LockQueue QUEUE = LockQueue.lock("a");
    private static final long REVISION = 9;
    private static final KeyValue OWN = entry("a/ff", 7, 0xff);
    private static final KeyValue HOLDER = entry("a/1", 3, 1);
    private static final KeyValue NEXT = entry("a/2", 5, 2);
    private static final KeyValue DATA = entry("a/data", 4, 0);
    private static final KeyValue NOT_ITS_LEASE = entry("a/3", 4, 4);
    private static final KeyValue OTHER_LOCK = entry("a/b/5", 4, 5);

    private static KeyValue entry(String key, long created, long lease) {
        return new KeyValue(Bytes.utf8(key), Bytes.utf8(""), created, created, 1, lease);
    }

    static Stream<Arguments> afterEntering() {
        return Stream.of(
                Arguments.of(OWN, OWN, new QueuePlace.First(7, REVISION)),
                Arguments.of(OWN, HOLDER, new QueuePlace.Waiting(7, REVISION)),
                Arguments.of(OWN, DATA, new QueuePlace.Blocked(DATA)),
                Arguments.of(OWN, OTHER_LOCK, new QueuePlace.Blocked(OTHER_LOCK)),
                Arguments.of(OWN, NOT_ITS_LEASE, new QueuePlace.Blocked(NOT_ITS_LEASE)));
    }

    @ParameterizedTest
    @MethodSource("afterEntering")
    void enteredByAnEarlierAttempt_readsThePlace(KeyValue own, KeyValue oldest, QueuePlace expected) {
        assertThat(QUEUE.entered(new Txn.Result(header(), false, List.of(found(own), found(oldest)))))
                .isEqualTo(expected);
    }

    @Test
    void entered_showsThePredecessor() {
        assertThat(entered(found(), found())).isEqualTo(new QueuePlace.First(REVISION, REVISION));
        assertThat(entered(found(NEXT), found(HOLDER))).isEqualTo(new QueuePlace.Behind(NEXT, REVISION, REVISION));
        assertThat(entered(found(DATA), found(HOLDER))).isEqualTo(new QueuePlace.Blocked(DATA));
        assertThat(entered(found(NEXT), found(DATA))).isEqualTo(new QueuePlace.Blocked(DATA));
    }

    private static QueuePlace entered(Get.Result newest, Get.Result oldest) {
        Put.Result put = new Put.Result(header(), Optional.empty());
        return QUEUE.entered(new Txn.Result(header(), true, List.of(newest, oldest, put)));
    }

    static Stream<Arguments> afterLooking() {
        return Stream.of(
                Arguments.of(null, OWN, OWN, new QueuePlace.First(7, REVISION)),
                Arguments.of(NEXT, OWN, HOLDER, new QueuePlace.Behind(NEXT, 7, REVISION)),
                Arguments.of(DATA, OWN, HOLDER, new QueuePlace.Blocked(DATA)),
                Arguments.of(NEXT, OWN, DATA, new QueuePlace.Blocked(DATA)),
                Arguments.of(NEXT, null, HOLDER, new QueuePlace.Gone()),
                Arguments.of(NEXT, null, null, new QueuePlace.Gone()),
                Arguments.of(NEXT, entry("a/ff", 8, 0xff), HOLDER, new QueuePlace.Gone()));
    }

    @ParameterizedTest
    @MethodSource("afterLooking")
    void looked_readsThePlace(KeyValue before, KeyValue own, KeyValue oldest, QueuePlace expected) {
        List<OperationResult> results = new ArrayList<>();
        Stream.of(Optional.ofNullable(before), Optional.ofNullable(own), Optional.ofNullable(oldest))
                .forEach(entry -> results.add(found(entry.stream().toArray(KeyValue[]::new))));
        assertThat(QUEUE.looked(new Txn.Result(header(), true, results), 7)).isEqualTo(expected);
    }

    @Test
    void candidate_isFirstAtOnceOnlyIfItIsAlone() {
        LockQueue election = LockQueue.election("a");
        Get.Result more = new Get.Result(header(), List.of(OWN), 2, true, REVISION);
        assertThat(Stream.of(found(OWN), more, found(DATA))
                        .map(others -> election.entered(new Txn.Result(header(), false, List.of(found(OWN), others)))))
                .containsExactly(
                        new QueuePlace.First(7, REVISION),
                        new QueuePlace.Waiting(7, REVISION),
                        new QueuePlace.Waiting(7, REVISION));
    }

    @Test // L3: lower-case hexadecimal without leading zeros.
    void keys_haveTheFormatOfGosConcurrencyPackage() {
        assertThat(QUEUE.keyOf(0x0abcL)).isEqualTo("a/abc");
        assertThat(QUEUE.isContender(HOLDER)).isTrue();
        assertThatThrownBy(() -> LockQueue.lock("")).hasMessageContaining("the name of the lock is empty");
    }

    private static Header header() {
        return Header.of(1, 2, REVISION, 3);
    }

    private static Get.Result found(KeyValue... entries) {
        return new Get.Result(header(), List.of(entries), entries.length, false, REVISION);
    }
}
