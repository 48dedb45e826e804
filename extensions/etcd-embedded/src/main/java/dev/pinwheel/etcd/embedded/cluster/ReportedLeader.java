package dev.pinwheel.etcd.embedded.cluster;

import java.time.Instant;

/** The leader that a member reports in its statistics. A member without a leader reports itself. */
public record ReportedLeader(long id, Instant since) {}
