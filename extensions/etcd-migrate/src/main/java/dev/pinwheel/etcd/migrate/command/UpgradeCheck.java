package dev.pinwheel.etcd.migrate.command;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The keys in v2 that would block an upgrade to etcd 3.6.
 *
 * <p>Hidden keys cannot be listed, so TTLs are detected indirectly. While any key has a TTL, the leader proposes a v2
 * SYNC request twice a second, which makes 3.6 panic. etcd 3.5 counts these requests in its metrics.
 *
 * @param left the visible keys and directories in "/"
 */
record UpgradeCheck(List<String> left, boolean hasKeysWithTtl) {
    private static final String APPLIED = "etcd_server_apply_duration_seconds_count{";
    private static final Duration QUIET_TIME = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int MAX_SAMPLES = 100;

    /** The lines of a member's metrics that count "SYNC". */
    private record Sample(List<String> syncs, long time) {}

    static UpgradeCheck run(EtcdV2Client v2) throws InterruptedException {
        // Compare samples per process, because behind a load balancer each response may come from a different member.
        Map<List<String>, Sample> firstByProcess = new HashMap<>();
        for (int i = 0; i < MAX_SAMPLES; i++) {
            long start = System.nanoTime();
            List<String> left = listRoot(v2); // This quorum read makes the member apply earlier proposals.
            String metrics = v2.call(RawRequest.get("/metrics")).text();
            if (lines(metrics, APPLIED).isEmpty()) {
                throw cannotTell("/metrics does not include etcd 3.5's count of applied requests");
            }
            Sample now = new Sample(lines(metrics, APPLIED + "op=\"SYNC\""), System.nanoTime());
            Sample first = firstByProcess.computeIfAbsent(
                    lines(metrics, "etcd_server_id{", "process_start_time_seconds "), _ -> now);
            boolean hasGrown = !now.syncs().equals(first.syncs());
            if (hasGrown || start - first.time() > QUIET_TIME.toNanos()) {
                return new UpgradeCheck(left, hasGrown);
            }
            Thread.sleep(PAUSE);
        }
        throw cannotTell("could not sample the same member's metrics twice");
    }

    boolean isReady() {
        return left.isEmpty() && !hasKeysWithTtl;
    }

    private static List<String> listRoot(EtcdV2Client v2) {
        return v2.keys().get("/", GetOptions.quorum()).node().nodes().stream()
                .map(Node::key)
                .sorted()
                .toList();
    }

    private static List<String> lines(String metrics, String... starts) {
        return metrics.lines()
                .filter(line -> Stream.of(starts).anyMatch(line::startsWith))
                .toList();
    }

    private static IllegalStateException cannotTell(String reason) {
        return new IllegalStateException("cannot tell whether hidden keys have a TTL: " + reason
                + ". Point --endpoints at a single etcd 3.5 member, or check manually (see \"Hidden keys in"
                + " the root\" in docs/migration/v2-to-v3.md)");
    }
}
