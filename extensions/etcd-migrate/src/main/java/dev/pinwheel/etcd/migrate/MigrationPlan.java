package dev.pinwheel.etcd.migrate;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The options of a migration, and its three steps: {@link #start()}, {@link #verify()} and {@link #deleteSource()}.
 * Immutable.
 *
 * <p>It is safe to repeat a step after any failure. A step throws a {@link MigrationException} if it would put data at
 * risk, and an {@link dev.pinwheel.etcd.EtcdException} if a cluster rejects a request or does not respond.
 */
public final class MigrationPlan {
    private final EtcdV2Client v2;
    private final EtcdClient v3;
    private final Scope scope;
    private final StartChecks checks;

    MigrationPlan(EtcdV2Client v2, EtcdClient v3, Scope scope, StartChecks checks) {
        this.v2 = v2;
        this.v3 = v3;
        this.scope = scope;
        this.checks = checks;
    }

    /**
     * Sets the v3 prefix that replaces the source directory in key names. For example, with the directory {@code /app}
     * and the prefix "x/", {@code /app/a} becomes {@code x/a}. By default, keys keep their names.
     *
     * @throws IllegalArgumentException if the prefix does not end with a slash, or overlaps
     *     {@code pinwheel/migrate-v2/}
     */
    @CheckReturnValue
    public MigrationPlan toPrefix(String prefix) {
        return with(new Scope(scope.from(), requireNonNull(prefix, "prefix"), scope.hidden(), scope.ttlChoice()));
    }

    /**
     * Sets what to do with keys that expire. Without this choice, a migration does not begin if there are such keys,
     * and {@link #verify()} reports any that appear later as missing.
     *
     * <p>A copy stores the choice for all later steps. Once a copy has started with leases, they cannot be turned off.
     */
    @CheckReturnValue
    public MigrationPlan keysWithTtl(KeysWithTtl choice) {
        return with(
                new Scope(scope.from(), scope.prefix(), scope.hidden(), Optional.of(requireNonNull(choice, "choice"))));
    }

    /**
     * Adds a hidden key or directory, which etcd does not list. Once a copy has started with it, all later steps
     * include it.
     *
     * @param path such as "/app/_x"
     * @throws IllegalArgumentException if the path is outside the directory, or its last segment does not start with an
     *     underscore
     */
    @CheckReturnValue
    public MigrationPlan hidden(String path) {
        return with(scope.plus(new Scope(
                scope.from(), scope.prefix(), List.of(Scope.clean(requireNonNull(path, "path"))), Optional.empty())));
    }

    /**
     * Allows the first copy to start even if the v3 prefix already has keys, and to overwrite them. Keys that exist
     * only in v3 are kept, and appear in {@link Comparison#extra()}.
     */
    @CheckReturnValue
    public MigrationPlan overwrite() {
        return new MigrationPlan(v2, v3, scope, new StartChecks(true, checks.allowsOpenTarget()));
    }

    /**
     * Allows the first copy to start even if authentication is enabled in v2 but not in v3, where anyone can then read
     * and change the copied keys.
     */
    @CheckReturnValue
    public MigrationPlan allowOpenTarget() {
        return new MigrationPlan(v2, v3, scope, new StartChecks(checks.allowsOverwrite(), true));
    }

    /**
     * Starts the copy, or resumes an earlier one. If the earlier copy is still running, this one takes over and the
     * earlier one fails.
     *
     * @throws MigrationException if a new migration needs {@link #keysWithTtl}, {@link #overwrite()} or
     *     {@link #allowOpenTarget()}. Nothing is written to v3 in that case
     */
    @CheckReturnValue
    public V2Migration start() {
        connect();
        SharedLeases leases = new SharedLeases(v3);
        return V2Migration.start(this, new Copy(new Source(v2, scope, Retry.LIMITED), v3, checks, leases), leases);
    }

    /**
     * Compares all keys. Stop the v2 writers first. If no key is missing or different in v3, records that for
     * {@link #deleteSource()}.
     *
     * <p>Keys that expire during the comparison are not differences. With {@link KeysWithTtl#LEASE}, keep the copy
     * running so that it deletes expired keys from v3. This method waits several seconds for those deletions.
     */
    public Comparison verify() {
        return new Verification(v2, v3.leases(), connect()).run();
    }

    /**
     * Ends the copy permanently, and then deletes the v2 keys that {@link #verify()} found in v3 and that have not
     * changed in v2 since. Also deletes empty directories. Keys and directories with a TTL are kept, even if they were
     * copied. Applications may already be writing to v3.
     */
    public Deletion deleteSource() {
        return deleteSource(_ -> {});
    }

    /**
     * Like {@link #deleteSource()}, but periodically reports the number of keys deleted so far, on the calling thread.
     */
    public Deletion deleteSource(LongConsumer progress) {
        requireNonNull(progress, "progress");
        return SourceDeletion.run(v2, connect(), progress);
    }

    /** Checks that both clusters are reachable, with a short retry period so that a wrong address fails fast. */
    private StateStore connect() {
        new Source(v2, scope, Retry.FIRST_CALL).index();
        new StateStore(v3.kv(), scope, Retry.FIRST_CALL).read();
        return new StateStore(v3.kv(), scope, Retry.LIMITED);
    }

    private MigrationPlan with(Scope newScope) {
        return new MigrationPlan(v2, v3, newScope, checks);
    }
}
