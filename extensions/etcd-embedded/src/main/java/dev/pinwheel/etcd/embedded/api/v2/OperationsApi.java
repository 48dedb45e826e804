package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.state.v2.Counter;
import dev.pinwheel.etcd.embedded.state.v2.Get;
import dev.pinwheel.etcd.embedded.state.v2.Key;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/** Serves health, metrics, variables and the log level. */
final class OperationsApi {
    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final String VARIABLES = """
        {
        "cmdline": ["etcd","--enable-v2"],
        "file_descriptor_limit": 1024,
        "memstats": {},
        "raft.status": {}
        }
        """;
    private static final Pattern LOG_LEVELS = Pattern.compile(
            "CRITICAL|C|ERROR|0|E|WARNING|1|W|NOTICE|2|N|INFO|3|I|DEBUG|4|D|TRACE|5|T", Pattern.CASE_INSENSITIVE);
    private static final Get QUORUM_READ = new Get(Key.ROOT, false, false, true);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final Map<String, Counter> WRITES = Map.of(
            "set", Counter.SETS_SUCCESS,
            "create", Counter.CREATE_SUCCESS,
            "update", Counter.UPDATE_SUCCESS,
            "delete", Counter.DELETE_SUCCESS,
            "compareAndSwap", Counter.COMPARE_AND_SWAP_SUCCESS,
            "compareAndDelete", Counter.COMPARE_AND_DELETE_SUCCESS);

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
                        replica.propose(QUORUM_READ).thenApply(_ -> healthy),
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
        write(lines, "etcd_debugging_store_expires_total", "counter", counts.getOrDefault(Counter.EXPIRE_COUNT, 0L));
        lines.append("# TYPE etcd_debugging_store_writes_total counter\n");
        WRITES.forEach(
                (action, counter) -> lines.append("etcd_debugging_store_writes_total{action=\"" + action + "\"} ")
                        .append(counts.getOrDefault(counter, 0L))
                        .append('\n'));
        return FullResponse.of(200, METRICS_TYPE, lines.toString());
    }

    Response variables(Request request, String path) {
        return FullResponse.of(200, "application/json; charset=utf-8", VARIABLES);
    }

    /** Validates the log level but otherwise ignores it, because members do not log. */
    Response logLevel(Request request, String path) {
        try {
            String level = JsonReader.first(request.body()).field("Level").text();
            return LOG_LEVELS.matcher(level).matches()
                    ? FullResponse.empty(204)
                    : FullResponse.message(400, "Invalid log level " + level);
        } catch (MalformedInputException malformed) {
            return FullResponse.message(400, "Invalid json body");
        }
    }

    private static void write(StringBuilder lines, String name, String type, long value) {
        lines.append("# TYPE " + name + " " + type + "\n" + name + " ")
                .append(value)
                .append('\n');
    }
}
