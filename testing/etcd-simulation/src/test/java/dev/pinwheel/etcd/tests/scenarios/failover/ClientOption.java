package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ofSeconds;

import dev.pinwheel.etcd.EndpointSelection;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import java.lang.reflect.Proxy;
import java.time.Duration;

/** The client configurations under test. Each one makes a single change to the default behavior. */
enum ClientOption {
    DEFAULT,
    WAIT_FOR_READY,
    MONOTONIC_READS,
    ONE_CALL,
    NAMESPACE,
    PASSWORD,
    TOKEN,
    AUTO_SYNC,
    LEADER,
    NO_LIVENESS_PROBES,
    LATE_LIVENESS_PROBES,
    NO_QUORUM_PROBES,
    RESPONSE_TIMEOUT,
    NO_RESPONSE_TIMEOUT,
    STARTUP_TIMEOUT,
    FAIL_FAST,
    DEADLINE,
    WITH_DEADLINE,
    DIRECT_EXECUTOR,
    JOINED,
    EXACTLY_ONCE;

    boolean needsLogin() {
        return this == PASSWORD || this == TOKEN;
    }

    boolean appliesTo(PublicOperation operation) {
        return operation.toString().startsWith("kv.") || (this != JOINED && this != EXACTLY_ONCE);
    }

    void configure(EtcdClient.Builder builder, World world) {
        switch (this) {
            case WAIT_FOR_READY -> builder.waitForReady();
            case MONOTONIC_READS -> builder.monotonicReads();
            case ONE_CALL -> builder.maxConcurrentCalls(1);
            case NAMESPACE -> builder.namespace("ns/");
            case TOKEN -> builder.tokenFrom(world.cluster()::issueToken);
            case LEADER -> builder.endpointSelection(EndpointSelection.LEADER);
            case NO_LIVENESS_PROBES -> builder.livenessProbeAfter(Duration.ZERO);
            case LATE_LIVENESS_PROBES -> builder.livenessProbeAfter(ofSeconds(2));
            case NO_QUORUM_PROBES -> builder.quorumProbeInterval(Duration.ZERO);
            case RESPONSE_TIMEOUT -> builder.responseTimeout(ofSeconds(30));
            case NO_RESPONSE_TIMEOUT -> builder.responseTimeout(Duration.ZERO);
            case STARTUP_TIMEOUT -> builder.startupTimeout(ofSeconds(1));
            case FAIL_FAST -> builder.startupTimeout(ofSeconds(1)).responseTimeout(ofSeconds(1));
            case DEADLINE -> builder.deadline(ofSeconds(3));
            case DIRECT_EXECUTOR -> builder.callbackExecutor(Runnable::run);
            default -> {}
        }
    }

    /** Applies the options that are not set in the builder, and returns the client to call. */
    EtcdClient view(EtcdClient client, World world) {
        if (this == AUTO_SYNC || this == LEADER) {
            world.keep(client.autoSync(ofSeconds(5)));
        }
        return switch (this) {
            case WITH_DEADLINE -> client.withDeadline(ofSeconds(20));
            case JOINED -> with(client.kv().joined());
            case EXACTLY_ONCE -> with(client.kv().exactlyOnce());
            default -> client;
        };
    }

    /** Returns a client that supports only {@code kv()}. */
    private static EtcdClient with(Kv kv) {
        return (EtcdClient)
                Proxy.newProxyInstance(Kv.class.getClassLoader(), new Class<?>[] {EtcdClient.class}, (_, _, _) -> kv);
    }
}
