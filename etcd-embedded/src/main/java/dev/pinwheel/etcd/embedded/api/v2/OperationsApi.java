package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.state.v2.Counter;
import dev.pinwheel.etcd.embedded.state.v2.Get;
import dev.pinwheel.etcd.embedded.state.v2.Key;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.util.Map;

/** Serves {@code /health} and {@code /metrics}. */
final class OperationsApi {
    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final Get QUORUM_READ = new Get(Key.ROOT, false, false, true);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    private final Replica replica;
    private final boolean givesReason;

    OperationsApi(Replica replica, EtcdVersion version) {
        this.replica = replica;
        this.givesReason = version.isAtLeast(EtcdVersion.V3_5);
    }

    Response health(Request request, String path) {
        FullResponse healthy = FullResponse.text(200, health(true, ""));
        if (replica.isServing()) {
            return healthy;
        }
        return replica.leader().isEmpty()
                ? FullResponse.plainError(503, health(false, "RAFT NO LEADER"))
                : PendingResponse.of(
                        replica.propose(QUORUM_READ).thenApply(read -> healthy),
                        READ_TIMEOUT,
                        FullResponse.plainError(503, health(false, "RANGE ERROR:context deadline exceeded")));
    }

    private String health(boolean isHealthy, String reason) {
        return "{\"health\":\"" + isHealthy + "\"" + (givesReason ? ",\"reason\":\"" + reason + "\"" : "") + "}";
    }

    Response metrics(Request request, String path) {
        Map<Counter, Long> counts = replica.counts();
        StringBuilder lines = new StringBuilder();
        write(lines, "etcd_server_has_leader", "gauge", replica.leader().isPresent() ? 1 : 0);
        write(lines, "etcd_debugging_store_watchers", "gauge", counts.getOrDefault(Counter.WATCHERS, 0L));
        return FullResponse.of(200, METRICS_TYPE, lines.toString());
    }

    private static void write(StringBuilder lines, String name, String type, long value) {
        lines.append("# TYPE " + name + " " + type + "\n" + name + " ")
                .append(value)
                .append('\n');
    }
}
