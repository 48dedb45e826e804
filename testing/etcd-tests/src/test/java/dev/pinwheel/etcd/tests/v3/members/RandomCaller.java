package dev.pinwheel.etcd.tests.v3.members;

import static dev.pinwheel.etcd.tests.v3.members.ThreeMembers.APP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.tests.v3.members.Dice.Feature;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Makes random calls through the public API, each at a random member. */
final class RandomCaller {
    private static final int LEASES = 4;

    private final ThreeMembers members;
    private final Dice dice;
    private final List<Long> leases = new ArrayList<>();
    private final List<String> choices = new ArrayList<>();
    private int acquisitions;

    RandomCaller(ThreeMembers members, Dice dice) {
        this.members = members;
        this.dice = dice;
        for (int i = 0; i < LEASES; i++) {
            leases.add(members.root(0).leases().grantOnce(Duration.ofHours(1)));
        }
    }

    /** Describes the last call. */
    String lastCall() {
        return String.join(", ", choices);
    }

    /** Makes one call, and throws whatever it throws. */
    void call(long revision) {
        choices.clear();
        RandomOperations random = new RandomOperations(dice, revision, leases);
        int member = note("member", dice.below(3));
        EtcdClient root = members.root(member);
        EtcdClient client = note("restricted", dice.uses(Feature.USERS, 2)) ? members.app(member) : root;
        if (dice.uses(Feature.COMPACTION, 8)) {
            root.maintenance().compact(note("compact", random.nearbyRevision()));
        } else if (dice.uses(Feature.USERS, 25)) {
            changePermissions(root.auth(), note("permission", random.range()));
        } else if (dice.uses(Feature.LEASES, 25)) {
            changeLease(client.leases(), note("lease", random.lease()));
        } else {
            callKv(client, view(client), random);
        }
    }

    private void changePermissions(Auth auth, KeyRange range) {
        dice.runOneOf(
                () -> auth.roles().grant(APP, note("grant", dice.oneOf(PermissionType.values())), range),
                () -> auth.roles().revoke(note("revoke from", APP), range),
                () -> auth.users().addWithoutPassword(note("add", "guest")),
                () -> auth.users().remove(note("remove", "guest")),
                () -> auth.users().changePassword(note("password of", dice.oneOf(APP, "guest")), APP));
    }

    private void changeLease(Leases service, long id) {
        dice.runOneOf(
                () -> service.revoke(note("revoke", id)),
                () -> service.renew(note("renew", id)),
                () -> leases.set(leases.indexOf(id), note("grant", service.grantOnce(Duration.ofHours(1)))));
    }

    private Kv view(EtcdClient client) {
        Kv kv = note("namespace", dice.uses(Feature.VIEWS, 6))
                ? client.withNamespace("n/").kv()
                : client.kv();
        kv = note("exactlyOnce", dice.uses(Feature.VIEWS, 4)) ? kv.exactlyOnce() : kv;
        return note("joined", dice.uses(Feature.VIEWS, 6)) ? kv.joined() : kv;
    }

    private void callKv(EtcdClient client, Kv kv, RandomOperations random) {
        if (note("guarded", dice.uses(Feature.VIEWS, 5))) {
            Lock lock = client.locks().acquire(ThreeMembers.OWN_KEYS + "lock" + acquisitions++);
            try {
                callKv(client, kv.guardedBy(lock), random);
            } finally {
                release(lock);
            }
        } else if (dice.oneIn(3)) {
            callSimpleMethod(kv, random);
        } else {
            commit(kv, note("commit", random.txn(2)));
        }
    }

    private void release(Lock lock) {
        try {
            lock.close();
        } catch (LockLostException deleted) {
            // The call has deleted the lock's key, which says nothing about the call's own outcome.
            note("release", deleted);
        }
    }

    private void callSimpleMethod(Kv kv, RandomOperations random) {
        String key = note("key", random.key());
        Put put = random.put();
        dice.runOneOf(
                () -> note("result", kv.get(note("get", random.get()))),
                () -> kv.put(note("put", put)),
                () -> kv.delete(note("delete", random.delete())),
                () -> note("result", kv.putIfAbsent(note("putIfAbsent", put))),
                () -> kv.putAll(note("putAll", dice.upTo(4, random::put))),
                () -> kv.get(key).ifPresent(read -> note("putIfUnchanged", kv.putIfUnchanged(read, random.value()))),
                () -> kv.transact(tx -> tx.get(key).isPresent() ? tx.delete(key) : tx.put(note("transact", put))));
    }

    private static void commit(Kv kv, Txn txn) {
        Txn.Result result = kv.commit(txn);
        List<Operation> branch = result.succeeded() ? txn.thenBranch() : txn.otherwiseBranch();
        assertThat(result.results())
                .<Class<?>>map(one -> one.getClass().getEnclosingClass())
                .as("the kinds of results")
                .isEqualTo(branch.stream().map(Object::getClass).toList());
    }

    private <T> T note(String name, T choice) {
        if (!choice.equals(false)) {
            choices.add(choice.equals(true) ? name : name + " " + choice);
        }
        return choice;
    }
}
