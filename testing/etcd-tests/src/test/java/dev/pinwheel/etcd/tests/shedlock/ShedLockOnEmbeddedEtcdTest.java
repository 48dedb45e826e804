package dev.pinwheel.etcd.tests.shedlock;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

class ShedLockOnEmbeddedEtcdTest extends ShedLockSuite {
    private static EmbeddedEtcd cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedEtcd.start(3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Override
    List<URI> endpoints() {
        return cluster.endpoints();
    }
}
