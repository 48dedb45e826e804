package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests leases through {@code etcd grpc-proxy}. The proxy may respond to renewals out of order, and responds only while
 * the request stream is open.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class LeasesThroughProxyTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @Test
    void renewal_isAnswered() {
        Duration ttl = Duration.ofMinutes(1);
        try (GrpcProxy proxy = GrpcProxy.start(SERVER.command().endpoints());
                EtcdClient client = V3Clients.builder()
                        .endpoints(proxy.endpoint().toString())
                        .build();
                Lease lease = client.leases().keepAlive(client.leases().grantOnce(ttl))) {
            assertThat(lease.ttl()).isEqualTo(ttl);
        }
    }

    @Test
    @Tag("real-time")
    void leases_outliveTheirTtl() {
        try (GrpcProxy proxy = GrpcProxy.start(SERVER.command().endpoints());
                EtcdClient client = V3Clients.builder()
                        .endpoints(proxy.endpoint().toString())
                        .build()) {
            List<Lease> leases = IntStream.range(0, 5)
                    .mapToObj(_ -> client.leases().grant(TTL))
                    .toList();
            long once = client.leases().grantOnce(TTL);
            client.leases().renew(once);
            await().during(TTL.plusSeconds(1))
                    .atMost(TTL.multipliedBy(2))
                    .until(() -> leases.stream().allMatch(Lease::isAlive));
            assertThat(SERVER.client().leases().list())
                    .containsAll(leases.stream().map(Lease::id).toList());
        }
    }
}
