package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.cluster.ReportedLeader;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;

/** Serves {@code /v2/stats}. */
final class StatisticsApi {
    // The follower statistics are all zero, because embedded members exchange no messages.
    private static final String NO_MESSAGES =
            "{\"latency\":{\"current\":0,\"average\":0,\"standardDeviation\":0,\"minimum\":0,\"maximum\":0},"
                    + "\"counts\":{\"fail\":0,\"success\":0}}";

    private final V2Cluster cluster;
    private final Member self;
    private final Replica replica;
    private final Instant started;

    StatisticsApi(V2Cluster cluster, Member self, Replica replica) {
        this.cluster = cluster;
        this.self = self;
        this.replica = replica;
        this.started = cluster.clock().instant();
    }

    Response self(Request request, String path) {
        ReportedLeader leader = replica.reportedLeader();
        Duration uptime = Duration.between(leader.since(), cluster.clock().instant());
        JsonWriter json = new JsonWriter().open('{');
        json.name("name").text(self.name()).name("id").text(self.hexId());
        json.name("state").text(leader.id() == self.id() ? "StateLeader" : "StateFollower");
        json.name("startTime").text(started.toString());
        json.name("leaderInfo").open('{');
        json.name("leader").text(Long.toHexString(leader.id()));
        json.name("uptime").text(GoDuration.of(uptime));
        json.name("startTime").text(leader.since().toString());
        json.close('}');
        json.name("recvAppendRequestCnt").number(0).name("sendAppendRequestCnt").number(0);
        return FullResponse.json(200, json.close('}').toString());
    }

    Response leader(Request request, String path) {
        if (replica.leader().filter(leader -> leader == self.id()).isEmpty()) {
            return FullResponse.message(403, "not current leader");
        }
        String followers = cluster.members().all().stream()
                .filter(member -> member.id() != self.id())
                .map(member -> "\"" + member.hexId() + "\":" + NO_MESSAGES)
                .collect(Collectors.joining(","));
        return FullResponse.json(200, "{\"leader\":\"" + self.hexId() + "\",\"followers\":{" + followers + "}}");
    }

    Response store(Request request, String path) {
        JsonWriter json = new JsonWriter().open('{');
        replica.counts()
                .forEach((counter, count) -> json.name(counter.wireName()).number(count));
        return FullResponse.json(200, json.close('}').toString());
    }
}
