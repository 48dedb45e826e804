package dev.pinwheel.etcd.tests.shedlock;

import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("real-etcd")
class ShedLockOnRealEtcdTest extends ShedLockSuite {
    @AutoClose
    private static RealEtcdCommand cluster;

    @BeforeAll
    static void start() {
        cluster = RealEtcdCommand.start(V3Clients.VERSION);
    }

    @Override
    List<URI> endpoints() {
        return cluster.endpoints();
    }
}
