package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v3.hold.Queues;
import dev.pinwheel.etcd.internal.v3.lease.Ttl;
import dev.pinwheel.etcd.v3.AsyncEtcdClient.AsyncElections;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The asynchronous election API. Thread-safe. */
public record FutureElections(Queues queues, Duration ttl) implements AsyncElections {

    @Override
    public AsyncElections withTtl(Duration other) {
        return new FutureElections(queues, Ttl.require(other));
    }

    @Override
    public CompletableFuture<Leadership> campaign(String election, String candidate) {
        ElectionRules rules = ElectionRules.of(queues.namespace(), election, candidate);
        return queues.start(rules, ttl, Optional.empty(), LeadershipHandle::new, Optional::orElseThrow);
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncElections.class, queues.calls(), queues.namespace());
    }
}
