package dev.pinwheel.etcd.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the reason for a lost lease or lock is available as soon as the loss is visible, even if the thread that
 * logs the loss is blocked.
 */
class LossReasonsTest {
    private static final Duration TTL = Duration.ofSeconds(4);

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @AutoClose
    private final EtcdClient etcd = Timeouts.lengthen(EtcdClient.builder())
            .endpoints(cluster.endpoints())
            .transport("jdk")
            .build();

    @Test
    @Tag("real-time")
    void put_whileTheLossIsReported_saysWhyTheLeaseWasLost() {
        try (Lease lease = etcd.leases().grant(TTL);
                EtcdClient other = Timeouts.lengthen(EtcdClient.builder())
                        .endpoints(cluster.endpoints())
                        .transport("jdk")
                        .build();
                BlockedLog log = new BlockedLog(lease.id())) {
            other.leases().revoke(lease.id());
            log.awaitLoss();

            assertThat(lease.isAlive()).isFalse();
            assertThatThrownBy(() -> etcd.kv().put(Put.of("a", "1").withLease(lease)))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining(lease + " was lost: ");
        }
    }

    @Test
    @Tag("real-time")
    void lock_whileTheLossIsReported_namesItsLease() {
        try (Lock lock = etcd.locks().withTtl(TTL).acquire("x");
                BlockedLog log = new BlockedLog(etcd.leases().list().get(0))) {
            cluster.members().forEach(EmbeddedMember::kill);
            log.awaitLoss();

            assertThat(etcd.clientStats().locksHeld()).isZero();
            assertThatThrownBy(lock::fencingToken)
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("was lost: no renewal has succeeded");
        }
    }

    @Test
    void put_withALeaseOfAClosedClient_saysThatItIsClosed() {
        Lease lease = etcd.leases().grant(Duration.ofMinutes(1));
        etcd.close();

        assertThatThrownBy(() -> etcd.kv().put(Put.of("a", "1").withLease(lease)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
    }

    /** Blocks the thread that logs the loss of a lease, until this filter is closed. A handler cannot block it. */
    private static final class BlockedLog implements Filter, AutoCloseable {
        private final Logger logger = Logger.getLogger("dev.pinwheel.etcd");
        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private final String lease;
        private volatile boolean isBlocking;

        BlockedLog(long leaseId) {
            this.lease = "lease " + Long.toHexString(leaseId);
            logger.setFilter(this);
        }

        void awaitLoss() {
            await().until(() -> isBlocking);
        }

        @Override
        public boolean isLoggable(LogRecord line) {
            if (line.getMessage().startsWith("lost " + lease)) {
                isBlocking = true;
                closed.join();
            }
            return true;
        }

        @Override
        public void close() {
            logger.setFilter(null);
            closed.complete(null);
        }
    }
}
