package dev.pinwheel.etcd.tests.v3.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that no member applies a transaction whose get etcd rejects (K3.10). etcd 3.4 can be Debian's 3.4.23, which
 * does not check the permissions of a nested transaction.
 */
@Tag("slow")
class RejectedGetsTest {

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.6"})
    void transactionNearTheLimit_isAppliedByAllMembersOrNone(String version) {
        try (ThreeMembers members = new ThreeMembers(version)) {
            members.connect();
            Kv plain = members.app(0).kv();
            long old = plain.put("a/old", "1").header().revision();
            members.root(0)
                    .maintenance()
                    .compact(plain.put("a/old", "2").header().revision());
            Get compacted = Get.key("a/old").atRevision(old);
            Lock lock = members.app(0).locks().acquire(ThreeMembers.OWN_KEYS + "lock");

            assertRejected(
                    members, Reason.TOO_LARGE, () -> plain.commit(puts(127).then(compacted)));
            for (Kv kv : List.of(plain.exactlyOnce(), plain.guardedBy(lock))) {
                assertRejected(
                        members, Reason.TOO_LARGE, () -> kv.commit(puts(126).then(compacted, compacted)));
                assertRejected(
                        members, Reason.COMPACTED, () -> kv.commit(puts(100).then(compacted)));
            }
            assertThatThrownBy(() -> plain.exactlyOnce().commit(puts(126).then(compacted)))
                    .hasMessageContaining("send the gets separately");

            // The lock takes two of the 128 conditions, and each range takes one.
            List<Get> ranges =
                    IntStream.range(0, 126).mapToObj(i -> Get.prefix("b/" + i)).toList();
            assertThat(plain.guardedBy(lock).commit(puts(2).then(ranges)).results())
                    .hasSize(128);
            assertThat(plain.commit(puts(127).then(Get.prefix("b/"))).results()).hasSize(128);
            assertThat(members.agreedState().applicationEntries()).hasSize(128);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.6"})
    void partlyReadableRange_isRejectedByAllMembers(String version) {
        try (ThreeMembers members = new ThreeMembers(version)) {
            members.connect();
            members.root(0).auth().roles().grant(ThreeMembers.APP, PermissionType.READ, KeyRange.key("shared"));
            Kv kv = members.app(0).kv();
            List<Get> gets = List.of(
                    Get.prefix("shared"),
                    Get.range(KeyRange.between("a/x", "az")),
                    Get.range(new KeyRange(Bytes.utf8("n/x"), Bytes.utf8(""))));

            for (Get get : gets) {
                Txn orElse = Txn.when(Condition.missing("a/0"))
                        .then(puts(1).thenBranch())
                        .otherwise(get);
                for (Txn txn : List.of(puts(127).then(get), puts(1).then(get), puts(1).then(get.limit(1)), orElse)) {
                    assertRejected(members, Reason.PERMISSION_DENIED, () -> kv.commit(txn));
                }
            }
            Get readableAtBothEnds = Get.range(KeyRange.between("a/", "b0"));
            assertRejected(
                    members, Reason.PERMISSION_DENIED, () -> kv.commit(puts(127).then(readableAtBothEnds)));
        }
    }

    @Test
    void manyCountedRanges_fitAndAreAllChecked() {
        try (ThreeMembers members = new ThreeMembers("3.6")) {
            members.connect();
            Kv kv = members.app(0).kv();
            List<Get> counts = IntStream.range(0, 62)
                    .mapToObj(i -> Get.prefix("b/" + i).countOnly())
                    .toList();
            Get readableAtBothEnds = Get.range(KeyRange.between("a/", "b0")).countOnly();
            Txn txn = puts(64).then(counts);

            assertRejected(members, Reason.PERMISSION_DENIED, () -> kv.commit(txn.then(readableAtBothEnds)));
            assertThat(kv.commit(txn).results()).hasSize(126);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.6"})
    void recipe_whoseRoleCoversOnlyPartOfItsKeys_isRejectedByAllMembers(String version) {
        try (ThreeMembers members = new ThreeMembers(version)) {
            members.connect();
            EtcdClient root = members.root(0);
            for (String prefix : List.of("rw/", "slots/")) {
                root.auth()
                        .roles()
                        .grant(
                                ThreeMembers.APP,
                                PermissionType.READ_WRITE,
                                KeyRange.between(prefix, prefix + "held/a"));
                root.auth()
                        .roles()
                        .grant(
                                ThreeMembers.APP,
                                PermissionType.READ_WRITE,
                                KeyRange.between(prefix + "held/z", prefix + "\u007f"));
            }
            root.auth().roles().grant(ThreeMembers.APP, PermissionType.READ_WRITE, KeyRange.between("rw/z", "rw0"));
            Recipes recipes = Recipes.of(members.app(0));
            long before = members.agreedState().revision();

            assertRejected(
                    members,
                    Reason.PERMISSION_DENIED,
                    () -> recipes.readWriteLock("rw").acquireRead().close());
            assertRejected(
                    members,
                    Reason.PERMISSION_DENIED,
                    () -> recipes.readWriteLock("rw").acquireWrite().close());
            assertRejected(
                    members,
                    Reason.PERMISSION_DENIED,
                    () -> recipes.semaphore("slots", 2).acquire().close());

            assertThat(members.agreedState().revision()).isEqualTo(before);
        }
    }

    private static void assertRejected(ThreeMembers members, Reason reason, ThrowingCallable call) {
        List<KeyValue> before = members.agreedState().applicationEntries();
        assertThatThrownBy(call).isInstanceOfSatisfying(RefusedException.class, refused -> {
            assertThat(refused.reason()).isEqualTo(reason);
            assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        });
        assertThat(members.agreedState().applicationEntries()).isEqualTo(before);
    }

    private static Txn puts(int count) {
        return Txn.when()
                .then(IntStream.range(0, count)
                        .mapToObj(i -> Put.of("a/" + i, "v"))
                        .toList());
    }
}
