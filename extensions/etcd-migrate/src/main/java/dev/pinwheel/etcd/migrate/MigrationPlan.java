package dev.pinwheel.etcd.migrate;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The options of a migration, and its three steps: {@link #start()}, {@link #verify()} and {@link #deleteSource()}.
 * Immutable.
 *
 * <p>It is safe to repeat a step after any failure. A step throws a {@link MigrationException} if it would put data at
 * risk, and an {@link dev.pinwheel.etcd.EtcdException} if a cluster refuses or does not answer.
 */
public final class MigrationPlan {
    private final EtcdV2Client v2;
    private final EtcdClient v3;
    private final Scope scope;
    private final boolean overwrite;

    MigrationPlan(EtcdV2Client v2, EtcdClient v3, Scope scope, boolean overwrite) {
        this.v2 = v2;
        this.v3 = v3;
        this.scope = scope;
        this.overwrite = overwrite;
    }

    /**
     * Replaces the directory in the names: with "x/", {@code /app/a} becomes {@code x/a}. By default names stay.
     *
     * @throws IllegalArgumentException if the prefix does not end with a slash
     */
    @CheckReturnValue
    public MigrationPlan toPrefix(String prefix) {
        return with(new Scope(scope.from(), requireNonNull(prefix, "prefix"), scope.hidden(), scope.copiesTtl()));
    }

    /** Sets what to do with keys that expire. Once a copy has started with leases, all later steps use them. */
    @CheckReturnValue
    public MigrationPlan keysWithTtl(KeysWithTtl choice) {
        return with(new Scope(
                scope.from(), scope.prefix(), scope.hidden(), requireNonNull(choice, "choice") == KeysWithTtl.LEASE));
    }

    /**
     * Adds a hidden key or directory, which etcd does not list. Once a copy has started with it, all later steps
     * include it.
     *
     * @param path such as "/app/_x"
     * @throws IllegalArgumentException if the path is outside the directory, or its last name is not hidden
     */
    @CheckReturnValue
    public MigrationPlan hidden(String path) {
        return with(scope.plus(
                new Scope(scope.from(), scope.prefix(), List.of(Scope.clean(requireNonNull(path, "path"))), false)));
    }

    /** Lets the copy replace keys that v3 had before its first start. Keys that only v3 has stay. */
    @CheckReturnValue
    public MigrationPlan overwrite() {
        return new MigrationPlan(v2, v3, scope, true);
    }

    /** Starts the copy, or continues an earlier one. If that one still runs, it ends. */
    @CheckReturnValue
    public V2Migration start() {
        connect();
        SharedLeases leases = new SharedLeases(v3);
        return V2Migration.start(this, new Copy(new Source(v2, scope, Retry.LIMITED), v3, overwrite, leases), leases);
    }

    /**
     * Compares all keys; stop the writers first. If none is missing or different in v3, records that for
     * {@link #deleteSource()}.
     *
     * <p>Keys that expire during the comparison are not differences. With {@link KeysWithTtl#LEASE}, keep the copy
     * running so that it deletes expired keys from v3. This method waits several seconds for those deletions.
     */
    public Comparison verify() {
        return new Verification(v2, v3.leases(), connect()).run();
    }

    /**
     * Ends the copy for good. Then deletes the v2 keys that {@link #verify()} has found in v3 and that have not changed
     * in v2 since, and the directories that are empty. Applications may already write to v3.
     */
    public Deletion deleteSource() {
        return deleteSource(deleted -> {});
    }

    /** Like {@link #deleteSource()}, and reports the number of deleted keys now and then, on the caller's thread. */
    public Deletion deleteSource(LongConsumer progress) {
        requireNonNull(progress, "progress");
        return SourceDeletion.run(v2, connect(), progress);
    }

    /** Fails soon if a side does not answer at all. */
    private StateStore connect() {
        new Source(v2, scope, Retry.FIRST_CALL).index();
        new StateStore(v3.kv(), scope, Retry.FIRST_CALL).read();
        return new StateStore(v3.kv(), scope, Retry.LIMITED);
    }

    private MigrationPlan with(Scope newScope) {
        return new MigrationPlan(v2, v3, newScope, overwrite);
    }
}
