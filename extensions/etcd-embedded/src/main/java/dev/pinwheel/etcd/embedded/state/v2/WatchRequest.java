package dev.pinwheel.etcd.embedded.state.v2;

import java.util.OptionalLong;

/**
 * A v2 watch request.
 *
 * @param stream whether to keep sending events after the first one
 * @param since the index to start at (unsigned); empty to start at the next event
 */
public record WatchRequest(Key key, boolean recursive, boolean stream, OptionalLong since) {}
