package dev.pinwheel.etcd.internal.v2.stats;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.internal.v2.json.JsonObject;
import dev.pinwheel.etcd.v2.Versions;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StoreStats;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.json.JsonFactory;

/** Builds the requests of the statistics API and parses their responses. Does no I/O. Thread-safe. */
public record StatsOperations(JsonApi api) {
    private static final int FORBIDDEN = 403;

    /**
     * Treats error responses as invalid. The only expected one, "not current leader", is handled in {@code leader()}.
     */
    public StatsOperations(JsonFactory json) {
        this(new JsonApi(json, (_, _, _, _) -> {
            throw new UnreadableResponseException("an error that etcd does not return for this request");
        }));
    }

    /** Returns the call that reads the version of whichever member responds. */
    public ApiCall<Versions> version() {
        return api.operation(
                Request.read("/version"),
                answer -> new Versions(answer.text("etcdserver"), answer.text("etcdcluster")));
    }

    ApiCall<SelfStats> self() {
        return api.operation(Request.read("/v2/stats/self"), StatsOperations::selfStats);
    }

    /** Returns the call that reads the leader's statistics. Its result is empty if the member is not the leader. */
    ApiCall<Optional<LeaderStats>> leader() {
        return new ApiCall<>(
                Request.read("/v2/stats/leader"),
                (request, answer) -> isNotLeader(answer)
                        ? Optional.empty()
                        : Optional.of(leaderStats(api.objectIn(request, answer))));
    }

    ApiCall<StoreStats> store() {
        return new ApiCall<>(
                Request.read("/v2/stats/store"),
                (request, answer) -> storeStats(api.objectIn(request, answer), answer.endpoint()));
    }

    private static boolean isNotLeader(Response answer) {
        return answer.status() == FORBIDDEN && answer.bodyStart().contains("not current leader");
    }

    private static SelfStats selfStats(JsonObject stats) throws UnreadableResponseException {
        JsonObject leader = stats.object("leaderInfo");
        return new SelfStats(
                stats.text("id"),
                stats.text("name"),
                stats.text("state"),
                stats.time("startTime"),
                new SelfStats.Leader(
                        leader.text("leader"),
                        GoDuration.parse("uptime", leader.text("uptime")),
                        leader.time("startTime")),
                traffic(stats, "recv"),
                traffic(stats, "send"));
    }

    private static SelfStats.Traffic traffic(JsonObject stats, String direction) throws UnreadableResponseException {
        return new SelfStats.Traffic(
                stats.number(direction + "AppendRequestCnt"),
                rate(stats, direction + "PkgRate"),
                rate(stats, direction + "BandwidthRate"));
    }

    /** Reads a rate, which etcd omits when it is 0. */
    private static double rate(JsonObject stats, String name) throws UnreadableResponseException {
        return stats.has(name) ? stats.decimal(name) : 0;
    }

    private static LeaderStats leaderStats(JsonObject stats) throws UnreadableResponseException {
        JsonObject followers = stats.object("followers");
        Map<String, LeaderStats.Follower> byId = new HashMap<>();
        for (String id : followers.names()) {
            JsonObject follower = followers.object(id);
            JsonObject counts = follower.object("counts");
            byId.put(
                    id,
                    new LeaderStats.Follower(
                            latency(follower.object("latency")), counts.number("success"), counts.number("fail")));
        }
        return new LeaderStats(stats.text("leader"), byId);
    }

    private static LeaderStats.Latency latency(JsonObject latency) throws UnreadableResponseException {
        // Until the first success, etcd reports a minimum of 2^63.
        boolean hasMinimum = latency.decimal("minimum") < Long.MAX_VALUE;
        return new LeaderStats.Latency(
                milliseconds(latency, "current"),
                milliseconds(latency, "average"),
                milliseconds(latency, "standardDeviation"),
                hasMinimum ? Optional.of(milliseconds(latency, "minimum")) : Optional.empty(),
                milliseconds(latency, "maximum"));
    }

    private static Duration milliseconds(JsonObject latency, String name) throws UnreadableResponseException {
        return Duration.ofNanos(Math.round(latency.decimal(name) * 1_000_000));
    }

    private static StoreStats storeStats(JsonObject stats, URI endpoint) throws UnreadableResponseException {
        return new StoreStats(
                count(stats, "gets"),
                count(stats, "sets"),
                count(stats, "create"),
                count(stats, "update"),
                count(stats, "delete"),
                count(stats, "compareAndSwap"),
                count(stats, "compareAndDelete"),
                stats.number("expireCount"),
                stats.number("watchers"),
                endpoint);
    }

    private static StoreStats.Count count(JsonObject stats, String name) throws UnreadableResponseException {
        return new StoreStats.Count(stats.number(name + "Success"), stats.number(name + "Fail"));
    }
}
