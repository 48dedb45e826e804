package dev.pinwheel.etcd.tests.v2;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import java.net.URI;
import java.util.List;

/** A running cluster, real or embedded. */
interface Cluster extends AutoCloseable {

    enum Kind {
        EMBEDDED,
        REAL;

        /** Returns all kinds, or only the embedded one if the tag {@code real-etcd} is excluded. */
        static List<Kind> all() {
            return System.getProperty("excludedGroups", "").contains("real-etcd")
                    ? List.of(EMBEDDED)
                    : List.of(values());
        }

        Cluster start(int members) {
            if (this == EMBEDDED) {
                return new Embedded(members);
            }
            return new Real(
                    members == 1 ? RealEtcd.startWithV2(1) : RealEtcd.startWithV2(members, Timeouts.STABLE_LEADER));
        }
    }

    String[] endpoints();

    @Override
    void close();

    record Real(RealEtcd etcd) implements Cluster {
        @Override
        public String[] endpoints() {
            return etcd.endpoints();
        }

        @Override
        public void close() {
            etcd.close();
        }
    }

    record Embedded(EmbeddedEtcd etcd) implements Cluster {
        Embedded(int members) {
            this(EmbeddedEtcd.start(members));
        }

        @Override
        public String[] endpoints() {
            return etcd.endpoints().stream().map(URI::toString).toArray(String[]::new);
        }

        @Override
        public void close() {
            etcd.close();
        }
    }
}
