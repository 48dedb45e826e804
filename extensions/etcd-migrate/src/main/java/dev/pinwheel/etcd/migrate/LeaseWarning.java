package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.EtcdException;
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
    private boolean hasChecked;

    LeaseWarning(EtcdClient client) {
        this.client = client;
    }

    void beforeCopying(long keysWithLease) {
        if (keysWithLease <= MAX_KEYS_WITHOUT_ROOT || hasChecked) {
            return;
        }
        hasChecked = true;
        try {
            client.auth().users().list(); // Needs the role root, unless authentication is off.
        } catch (EtcdException failed) {
            LOG.log(
                    Level.WARNING,
                    keysWithLease + " keys with a TTL will share a few leases; unless the v3 user has the role root,"
                            + " etcd checks each key of the lease at each put, which can stall the cluster;"
                            + " stop the copy, and grant that role",
                    failed);
        }
    }
}
