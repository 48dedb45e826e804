package dev.pinwheel.etcd.embedded.state.v2;

import java.util.OptionalLong;

/**
 * A request for events.
 *
 * @param stream whether the client wants all events instead of one
 * @param since the first index, an unsigned number; empty for the next event
 */
public record WatchRequest(Key key, boolean recursive, boolean stream, OptionalLong since) {}
