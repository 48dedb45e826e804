package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;

/**
 * Refuses to begin a migration that would overwrite, expose or leave out keys without the user's consent. The checks
 * run before the first write to v3, and not when a copy resumes.
 *
 * @param allowsOverwrite whether the v3 prefix may already have keys
 * @param allowsOpenTarget whether v3 may lack authentication although v2 has it
 */
record StartChecks(boolean allowsOverwrite, boolean allowsOpenTarget) {

    void requireEmptyTarget(Scope scope, Inventory found) {
        if (!allowsOverwrite && !found.entries().isEmpty()) {
            throw new MigrationException("v3 already has keys under "
                    + scope.prefix() + " (" + found.entries().size() + " in total; the first is "
                    + found.entries().firstKey()
                    + "). Use a different --to-prefix, or add --overwrite to replace keys that also exist in v2");
        }
    }

    void requireProtectedTarget(Source source, EtcdClient v3) {
        if (!allowsOpenTarget && losesAuthentication(source, v3)) {
            throw new MigrationException("authentication is enabled in v2 but not in v3, which has its own users, so"
                    + " anyone could read and change the copied keys. Enable authentication in v3, or add"
                    + " --allow-open-target");
        }
    }

    private static boolean losesAuthentication(Source source, EtcdClient v3) {
        try {
            return Retry.FIRST_CALL.get(
                    () -> source.client().auth().isEnabled() && !v3.auth().isEnabled());
        } catch (CallCancelledException cancelled) {
            throw cancelled;
        } catch (EtcdException failed) {
            // A proxy may block the Auth API, which the copy does not otherwise need.
            throw MigrationException.explaining(
                    "cannot tell whether v3 would protect the copied keys."
                            + " Add --allow-open-target to skip this check: ",
                    failed);
        }
    }

    /** Reads the whole tree, unless the user has already chosen. */
    void requireTtlChoice(Source source, State state) {
        if (source.scope().ttlChoice().isPresent()) {
            return;
        }
        Source.Snapshot snapshot;
        try {
            snapshot = source.snapshot(state);
        } catch (EtcdException | OutOfMemoryError failed) {
            throw MigrationException.ofCopy(failed);
        }
        List<Node> expiring = snapshot.keys().stream()
                .filter(key -> snapshot.ttls().of(key).isPresent())
                .toList();
        if (!expiring.isEmpty()) {
            throw new MigrationException(source.scope().from() + " has keys with a TTL (" + expiring.size()
                    + " in total; the first is " + expiring.get(0).key()
                    + "). Add --ttl to copy them, or --skip-ttl to leave them out");
        }
    }
}
