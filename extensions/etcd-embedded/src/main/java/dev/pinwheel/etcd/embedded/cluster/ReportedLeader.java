package dev.pinwheel.etcd.embedded.cluster;

import java.time.Instant;

/** The leader in the statistics of a member. A member without a leader reports itself. */
public record ReportedLeader(long id, Instant since) {}
