package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Fault.BodyFraming;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Faults that affect a single request. Redirects are excluded, because they send one request to two members. */
enum RequestFault {
    RESET_ON_CONNECT(Fault.resetOnConnect()),
    RESET_BEFORE_RESPONSE(Fault.resetBeforeResponse()),
    RESET_AFTER_APPLYING(Fault.resetAfterApplying()),
    STALL_BEFORE_HEAD(Fault.stallBeforeHead()),
    STALL_AFTER_APPLYING(Fault.stallAfterApplying()),
    STALL_IN_HEAD(Fault.stallInHead()),
    SHORT_BODY(Fault.truncateBody(BodyFraming.CONTENT_LENGTH)),
    SHORT_CHUNKS(Fault.truncateBody(BodyFraming.CHUNKED)),
    SLOW_BODY(Fault.slowDrip(200, Duration.ofMillis(1))),
    NO_LEADER(Fault.answer(503, "{\"errorCode\":301,\"message\":\"no leader\",\"cause\":\"\",\"index\":0}")),
    INTERNAL_ERROR(Fault.answer(500, "Internal Server Error")),
    NOT_ETCD(Fault.answer(200, "<html>welcome</html>")),
    NOT_HTTP(Fault.garbage("SSH-2.0-OpenSSH_9.2\r\n".getBytes(StandardCharsets.US_ASCII))),
    HUGE_BODY(Fault.hugeBody(50_000_000, BodyFraming.CHUNKED)),
    // Only v3.
    GO_AWAY(Fault.goAway()),
    LATE_RESPONSE(Fault.delay(Duration.ofMillis(300))),
    NO_LEADER_STATUS(Fault.status(14, "etcdserver: no leader")),
    BAD_GATEWAY(Fault.answer(502, "Bad Gateway"));

    @SuppressWarnings("ImmutableEnumChecker") // Faults are immutable, but not annotated.
    final Fault fault;

    RequestFault(Fault fault) {
        this.fault = fault;
    }
}
