package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests leases, locks and registrations after the cluster's data is rolled back or the cluster is replaced. */
class RestoredLeasesTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final EtcdClient client = V3Clients.builder()
            .endpoints(etcd.endpoints())
            .listener(new ClientListener() {
                @Override
                public void registrationLost(String key, String reason) {
                    events.add(reason);
                }
            })
            .build();

    @AfterEach
    void close() {
        client.close();
        etcd.close();
    }

    @Test
    void olderValueOnTheOwnLease_isReportedAndReplaced() {
        etcd.faults()
                .always()
                .matching(Requests.path("/etcdserverpb.Watch/Watch"))
                .inject(Fault.status(14, "unavailable"));
        try (Registration me = client.leases().register(Put.of("me", "old"), TTL)) {
            long lease = client.kv().get("me").orElseThrow().leaseId();
            me.update("new");
            client.kv().delete("me");
            client.kv().put(Put.of("me", "old").withLease(lease));
            etcd.faults().clear();
            await().until(() -> client.kv().get("me").orElseThrow().value(), "new"::equals);
            await().untilAsserted(
                            () -> assertThat(events).singleElement().asString().contains("an older value"));
        }
    }

    @Test
    @Tag("real-etcd") // The test needs two cluster IDs, and all embedded clusters share one.
    @Tag("more-etcd")
    void anotherCluster_endsWhatIsHeldAndRevokesNothingThere() {
        Requests revocations = Requests.path("/etcdserverpb.Lease/LeaseRevoke");
        try (RealEtcd old = RealEtcd.startVersion(V3Clients.VERSION, 1)) {
            client.setEndpoints(old.endpoints());
            Registration me = client.leases().register(Put.of("me", "here"), TTL);
            Lease lease = client.leases().grant(TTL);
            Lock lock = client.locks().withTtl(TTL).acquire("a");
            CompletableFuture<Lock> contender = client.async().locks().acquire("a");
            await().until(() -> client.kv().get(Get.prefix("a/")).count() == 2);
            old.members().get(0).pause();
            contender.cancel(true); // This sends a lease revocation, which hangs on the paused member.

            client.setEndpoints(etcd.endpoints().get(0).toString());
            client.kv().get("first");

            assertThat(lease.isAlive()).isFalse();
            assertThatThrownBy(lock::fencingToken).hasMessageContaining("another cluster");
            await().until(() -> client.kv().get("me").isPresent());
            await().untilAsserted(
                            () -> assertThat(events).singleElement().asString().contains("another cluster"));
            lease.close();
            lock.close();
            me.close();
            client.close();
            assertThat(etcd.journal().entries(revocations))
                    .as("only that of the new registration")
                    .hasSize(1);
        }
    }
}
