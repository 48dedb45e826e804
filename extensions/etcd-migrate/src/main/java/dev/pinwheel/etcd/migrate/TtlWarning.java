package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.migrate.internal.Text;
import dev.pinwheel.etcd.v2.keys.Node;
import java.lang.System.Logger.Level;

/**
 * Asks for the choice about keys with a TTL when a running copy meets the first one, so that the question does not wait
 * until the writers are stopped. Not thread-safe.
 */
final class TtlWarning {
    private static final System.Logger LOG = System.getLogger(V2Migration.class.getName());

    private boolean isNeeded;

    TtlWarning(Scope scope) {
        this.isNeeded = scope.ttlChoice().isEmpty();
    }

    void onKeyWithTtl(Node key) {
        if (isNeeded) {
            isNeeded = false;
            LOG.log(
                    Level.WARNING,
                    Text.escaped(key.key()) + " has a TTL, so it is not copied, and --verify will report such keys as"
                            + " missing. Restart the copy with --ttl to copy them, or with --skip-ttl to omit them");
        }
    }
}
