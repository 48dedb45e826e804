package dev.pinwheel.etcd.tests.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd 3.5 responds with an internal error when a client changes a directory's TTL. */
@Tag("real-etcd")
@Tag("slow")
class DirectoryTtlTest {

    @Test
    void changingTheTtl_onEtcd35_namesTheBug() {
        try (RealEtcd server = RealEtcd.startVersion("3.5", 1, "--enable-v2");
                EtcdV2Client client =
                        Transports.client().endpoints(server.endpoints()).build()) {

            KeysApi keys = client.keys();
            // Use a key so long that etcd's error text is truncated in the exception message.
            String dir = "/worker".repeat(60);
            Node created = keys.set(dir, "", SetOptions.dir().withTtl(Duration.ofHours(1)))
                    .node();

            assertNamesTheBug(() -> keys.refresh(dir, Duration.ofHours(2)));
            assertNamesTheBug(() -> keys.removeTtl(dir));

            assertThat(keys.get(dir).node().expiration()).isEqualTo(created.expiration());
        }
    }

    private static void assertNamesTheBug(ThrowingCallable call) {
        ClusterException failure = catchThrowableOfType(ClusterException.class, call);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure).hasMessageContainingAll("a bug in etcd 3.5", "directory's TTL");
    }
}
