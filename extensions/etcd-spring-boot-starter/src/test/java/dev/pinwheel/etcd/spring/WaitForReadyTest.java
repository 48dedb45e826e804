package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.core.env.Environment;

/**
 * Tests the {@code wait-for-ready} property against a member that fails three reads with UNAVAILABLE. Without the
 * property, a call gives up after the first failure.
 */
class WaitForReadyTest extends ApplicationFixture {
    private static final String WAIT = "pinwheel.etcd.wait-for-ready=true";

    @Test
    void requiredImport_waits() {
        etcd.kv().put("app/color", "green");
        failThreeReads();

        Environment environment = start(IMPORT, WAIT).getEnvironment();

        assertThat(environment.getProperty("color")).isEqualTo("green");
    }

    @Test
    void optionalImport_doesNotWait(CapturedOutput output) {
        etcd.kv().put("app/color", "green");
        failThreeReads();

        start(OPTIONAL_IMPORT, WAIT);

        assertThat(output).contains("starting without the optional configuration");
    }

    @Test
    void client_waitsOnlyWithTheProperty() {
        EtcdClient usual = start().getBean(EtcdClient.class);
        EtcdClient waiting = start(WAIT).getBean(EtcdClient.class);
        failThreeReads();

        assertThatThrownBy(() -> usual.kv().get("app/color")).isInstanceOf(ClusterException.class);
        assertThat(waiting.kv().get("app/color")).isEmpty();
    }

    @Test
    void ownWorkOfTheStarter_doesNotWait() {
        EtcdClient waiting = start(WAIT).getBean(EtcdClient.class);
        failThreeReads();

        try (EtcdLockProvider provider = new EtcdLockProvider(waiting, "jobs/")) {
            LockConfiguration job = new LockConfiguration(Instant.now(), "job", LIMIT, Duration.ZERO);

            assertThatThrownBy(() -> provider.lock(job)).hasMessageContaining("unavailable");
        }
    }

    private void failThreeReads() {
        cluster.faults()
                .next(3)
                .matching(Requests.path("/etcdserverpb.KV/Range"))
                .inject(Fault.status(14, "unavailable"));
    }
}
