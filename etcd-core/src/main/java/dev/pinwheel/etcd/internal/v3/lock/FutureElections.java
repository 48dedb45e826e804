package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.v3.hold.LockServices;
import dev.pinwheel.etcd.internal.v3.hold.Queues;
import dev.pinwheel.etcd.internal.v3.lease.Ttl;
import dev.pinwheel.etcd.v3.AsyncEtcdClient.AsyncElections;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The API for elections with futures. Thread-safe. */
public record FutureElections(Queues queues, Duration ttl) implements AsyncElections {

    /** Uses these calls for each step. */
    public FutureElections(LockServices services, Calls calls, String namespace) {
        this(Queues.of(services, calls, namespace), Ttl.DEFAULT);
    }

    @Override
    public AsyncElections withTtl(Duration other) {
        return new FutureElections(queues, Ttl.require(other));
    }

    @Override
    public CompletableFuture<Leadership> campaign(String election, String candidate) {
        LockQueue queue = LockQueue.election(election);
        return queues.calls()
                .observeFuture(
                        ObservedCall.CAMPAIGN,
                        queue,
                        on -> on.start(HeldLeadership.campaign(queues.with(on), queue, candidate, ttl)));
    }
}
