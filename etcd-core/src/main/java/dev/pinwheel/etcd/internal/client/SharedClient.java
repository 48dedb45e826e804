package dev.pinwheel.etcd.internal.client;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.AutoSync;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterClient;
import dev.pinwheel.etcd.ClusterHealth;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.internal.cluster.Cluster;
import dev.pinwheel.etcd.internal.cluster.QuorumWait;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Durations;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** The base class of the v2 and v3 clients. Thread-safe. */
abstract class SharedClient implements ClusterClient {
    private final Cluster cluster;
    private final Calls calls;
    private final Runnable close;

    SharedClient(Cluster cluster, Calls calls, Runnable close) {
        this.cluster = cluster;
        this.calls = calls;
        this.close = close;
    }

    /** Returns a view of {@code calls} that applies {@code deadline} to each call. */
    static Calls within(Calls calls, Duration deadline) {
        Durations.requirePositive("deadline", deadline, "To keep the client's own deadline, if any, omit withDeadline");
        return calls.withinChosen(deadline, false);
    }

    Calls calls() {
        return calls;
    }

    @Override
    public List<URI> endpoints() {
        return cluster.endpoints();
    }

    @Override
    public void setEndpoints(String... endpoints) {
        cluster.setEndpoints(Arrays.asList(endpoints));
    }

    @Override
    public List<URI> sync() {
        return calls.observe(Cluster.SYNC, "sync", on -> on.await(cluster.sync()));
    }

    @Override
    public AutoSync autoSync(Duration interval) {
        return cluster.autoSync(interval);
    }

    @Override
    public ClusterHealth health() {
        return calls.await(cluster.health());
    }

    @Override
    public EndpointHealth health(URI endpoint) {
        return calls.await(cluster.health(endpoint));
    }

    @Override
    public void awaitAvailable(Duration atMost) {
        new QuorumWait(calls, atMost).await();
    }

    @Override
    public void addListener(ClientListener listener) {
        calls.context().requireOpen();
        calls.events().add(requireNonNull(listener, "listener"));
    }

    @Override
    public void removeListener(ClientListener listener) {
        calls.events().remove(requireNonNull(listener, "listener"));
    }

    @Override
    public void close() {
        close.run();
    }
}
