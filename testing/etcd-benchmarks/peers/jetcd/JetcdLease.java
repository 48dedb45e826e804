package dev.pinwheel.etcd.benchmarks.driver;

import io.etcd.jetcd.Lease;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A lease with a 5 s TTL that jetcd keeps alive.
 *
 * @param lost completes when jetcd reports that the lease is lost
 */
record JetcdLease(Lease leases, long id, CloseableClient renewals, CompletableFuture<Void> lost) {
    private static final int TTL_SECONDS = 5;
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    /** Receives a callback when a lease renewal succeeds or fails. */
    interface Listener {
        Listener NONE = new Listener() {};

        default void renewed() {}

        default void failed(Throwable failure) {}
    }

    static JetcdLease grant(Lease leases, Listener listener) throws Exception {
        long id = JetcdDriver.await(leases.grant(TTL_SECONDS), DEADLINE).getID();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        CloseableClient renewals = leases.keepAlive(id, new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse renewed) {
                listener.renewed();
            }

            /**
             * An error doesn't always mean that the lease is lost. jetcd also reports broken streams here, and then
             * continues renewing.
             */
            @Override
            public void onError(Throwable failure) {
                listener.failed(failure);
                if (String.valueOf(failure.getMessage()).contains("lease not found")) {
                    lost.complete(null);
                }
            }

            @Override
            public void onCompleted() {
                lost.complete(null);
            }
        });
        return new JetcdLease(leases, id, renewals, lost);
    }

    boolean isLostWithin(Duration time) throws Exception {
        try {
            lost.get(time.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException alive) {
            return false;
        }
    }

    void close() {
        renewals.close();
        leases.revoke(id);
    }
}
