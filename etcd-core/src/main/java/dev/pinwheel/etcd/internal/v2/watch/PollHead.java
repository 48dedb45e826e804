package dev.pinwheel.etcd.internal.v2.watch;

import java.net.URI;
import java.time.Duration;

/**
 * A poll's response headers. Their arrival shows that the member has registered the poll.
 *
 * @param clusterId the member's cluster ID; empty if missing or invalid
 * @param index the member's index when it registered the poll and searched its history
 * @param isDirect whether the response came straight from the member, without a proxy or redirect, and has framing that
 *     distinguishes an empty body from a broken connection
 * @param isMultiplexed whether the connection is shared with other exchanges, as with HTTP/2
 * @param at when the headers arrived, in monotonic time
 */
record PollHead(URI endpoint, String clusterId, long index, boolean isDirect, boolean isMultiplexed, Duration at) {}
