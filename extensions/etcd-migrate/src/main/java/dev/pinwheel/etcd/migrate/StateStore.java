package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads and writes the state of a migration in v3.
 *
 * <p>Every write to v3 also updates the state, and is conditional on the state's mod revision. A transaction therefore
 * has no effect if it arrives twice, late, or from a copy that another one has replaced.
 */
record StateStore(Kv kv, Scope scope, Retry retry) {
    static final String PREFIX = "pinwheel/migrate-v2/";
    private static final String STATES = PREFIX + "state:";

    /** A state with its key's create and mod revisions, which are 0 until it is first written. */
    record Stored(State state, long created, long revision) {}

    static String stateKey(Scope scope) {
        return STATES + scope.prefix();
    }

    String verifiedKey() {
        return PREFIX + "verified:" + scope.prefix();
    }

    Optional<Stored> read() {
        return retry.get(() -> kv.get(stateKey(scope))).map(this::parse);
    }

    Stored parse(KeyValue found) {
        State state = State.parse(found);
        if (!state.scope().from().equals(scope.from())) {
            throw new MigrationException(scope.prefix() + " contains a copy of "
                    + state.scope().from() + ", not " + scope.from() + ". Check --from and --to-prefix");
        }
        return new Stored(state, found.createRevision(), found.modRevision());
    }

    /** Returns the record of the last comparison, unless it is from before the migration started over. */
    Optional<Verified> verified(Stored stored) {
        return retry.get(() -> kv.get(verifiedKey()))
                .filter(found -> found.modRevision() > stored.created())
                .map(Verified::parse);
    }

    /**
     * Throws if an unfinished migration covers some of the same keys, because one would replicate the other's deletes.
     */
    void requireNoOverlap(String cluster) {
        for (KeyValue found : retry.get(() -> kv.get(Get.prefix(STATES))).entries()) {
            State other = State.parse(found);
            boolean sharesSource = other.cluster().equals(cluster)
                    && Scope.overlap(Scope.below(other.scope().from()), Scope.below(scope.from()));
            boolean sharesKeys = sharesSource || Scope.overlap(other.scope().prefix(), scope.prefix());
            if (sharesKeys && !other.isFinished() && !found.key().equals(stateKey(scope))) {
                throw new MigrationException("the migration of " + other.scope().from() + " to "
                        + other.scope().prefix()
                        + " overlaps this one. Finish it first, or abandon it by deleting the v3 key " + found.key());
            }
        }
    }

    Stored require() {
        return read().orElseThrow(this::noSuchCopy);
    }

    MigrationException noSuchCopy() {
        return new MigrationException("no such migration: the v3 key " + stateKey(scope) + " does not exist."
                + " Check --from, --to-prefix and --to-endpoints, or run the copy first");
    }

    /** Changes the state. No transaction that was sent before can take effect afterwards. */
    Stored update(UnaryOperator<State> change) {
        while (true) {
            Stored last = require();
            Optional<Stored> next = commit(last, change.apply(last.state()), List.of(), List.of());
            if (next.isPresent()) {
                return next.get();
            }
        }
    }

    /**
     * Atomically writes the next state and applies the operations. Returns empty if a condition failed or another
     * writer changed the state.
     */
    Optional<Stored> commit(Stored last, State next, List<Condition> conditions, List<Operation> operations) {
        String key = stateKey(scope);
        // Add a unique write ID, so that a retry can detect that an earlier attempt was applied.
        Bytes value = Bytes.utf8(next.fields().add("write", UUID.randomUUID()).toString());
        Condition unchanged = Condition.modRevision(key).is(last.revision());
        Txn txn = Txn.when(
                        Stream.concat(Stream.of(unchanged), conditions.stream()).toArray(Condition[]::new))
                .then(Stream.concat(Stream.of(Put.of(key, value)), operations.stream())
                        .toArray(Operation[]::new))
                .otherwise(Get.key(key));
        Txn.Result result = retry.get(() -> kv.commit(txn));
        Optional<Long> applied = result.succeeded()
                ? Optional.of(result.header().revision())
                : result.get(0)
                        .first()
                        .filter(found -> found.valueBytes().equals(value))
                        .map(KeyValue::modRevision);
        return applied.map(revision -> new Stored(next, last.created() == 0 ? revision : last.created(), revision));
    }
}
