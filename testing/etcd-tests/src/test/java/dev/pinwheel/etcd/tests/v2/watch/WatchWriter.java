package dev.pinwheel.etcd.tests.v2.watch;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.ArrayList;
import java.util.List;

/** Writes keys in a directory. Records the acknowledged writes, and counts the writes whose outcome is unknown. */
final class WatchWriter {
    static final int KEYS = 10;

    private final EtcdV2Client etcd;
    private final String dir;
    private final List<WatchLog.Written> written = new ArrayList<>();
    private int attempts;
    private int unknown;

    WatchWriter(EtcdV2Client etcd, String dir) {
        this.etcd = etcd;
        this.dir = dir;
    }

    /** Retries the first write until etcd acknowledges it, and returns its index. */
    long begin() {
        while (!attempt(dir + "/k0", "first")) {}
        return written.get(0).index();
    }

    /** Makes {@code count} writes, cycling through ten keys. */
    void write(int count) {
        for (int i = 0; i < count; i++) {
            attempts++;
            attempt(dir + "/k" + attempts % KEYS, "v" + attempts);
        }
    }

    /** Writes the sentinel value "last" to every key, retrying until etcd acknowledges each write. */
    void finish() {
        for (int i = KEYS - 1; i >= 0; i--) {
            while (!attempt(dir + "/k" + i, WatchLog.LAST)) {}
        }
    }

    private boolean attempt(String key, String value) {
        try {
            written.add(new WatchLog.Written(key, etcd.keys().set(key, value).index()));
            return true;
        } catch (ClusterException failed) {
            unknown += failed.outcome() == Outcome.UNKNOWN ? 1 : 0;
            return false;
        }
    }

    List<WatchLog.Written> written() {
        return written;
    }

    int unknown() {
        return unknown;
    }
}
