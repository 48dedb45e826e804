package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.lang.System.Logger.Level;

/**
 * Warns before a v3 user without the role root copies many keys to shared leases. At each put of such a user, etcd
 * checks the permission for every key of the lease, and applies no other write meanwhile. Not thread-safe.
 */
final class LeaseWarning {
    private static final System.Logger LOG = System.getLogger(V2Migration.class.getName());
    private static final int MAX_KEYS_WITHOUT_ROOT = 1_000;

    private final EtcdClient client;
    private final Retry retry;
    private boolean hasChecked;

    LeaseWarning(EtcdClient client, Retry retry) {
        this.client = client;
        this.retry = retry;
    }

    void beforeCopying(long keysWithLease) {
        if (keysWithLease <= MAX_KEYS_WITHOUT_ROOT || hasChecked) {
            return;
        }
        boolean isRoot = retry.get(this::hasRightsOfRoot);
        hasChecked = true;
        if (!isRoot) {
            LOG.log(
                    Level.WARNING,
                    keysWithLease + " keys with a TTL will share a few leases; the v3 user lacks the role root, so"
                            + " etcd checks each key of the lease at each put, which can stall the cluster;"
                            + " stop the copy, and grant that role");
        }
    }

    /** Only root may list the users. While authentication is off, every client may. */
    private boolean hasRightsOfRoot() {
        try {
            client.auth().users().list();
            return true;
        } catch (RefusedException refused) {
            if (refused.reason() == RefusedException.Reason.PERMISSION_DENIED) {
                return false;
            }
            throw refused;
        }
    }
}
