package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.lang.System.Logger.Level;

/**
 * Warns before a v3 user without the root role copies many keys to shared leases. On every put by that user, etcd
 * checks the permissions for all of the lease's keys, which blocks other writes. Not thread-safe.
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
        boolean isRoot;
        try {
            isRoot = Retry.FIRST_CALL.get(this::isRoot);
        } catch (CallCancelledException cancelled) {
            throw cancelled;
        } catch (EtcdException failed) {
            // Continue without the warning. A proxy may block the Auth API, which the copy does not otherwise need.
            LOG.log(Level.DEBUG, "cannot tell whether the v3 user is root", failed);
            return;
        }
        hasChecked = true;
        if (!isRoot) {
            LOG.log(
                    Level.WARNING,
                    keysWithLease + " keys with a TTL will share a few leases."
                            + " Because the v3 user lacks the root role, etcd checks permissions for every"
                            + " key on the lease on each put, which can stall the cluster."
                            + " Stop the copy and grant the user the root role");
        }
    }

    /**
     * Tests for the root role by listing users, which only root may do. Also returns true if authentication is
     * disabled.
     */
    private boolean isRoot() {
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
