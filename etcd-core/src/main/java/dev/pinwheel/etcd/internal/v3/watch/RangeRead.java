package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;

/**
 * The result of reading a watched range.
 *
 * @param entries all entries at one revision; empty if only the revision was requested
 */
public record RangeRead(List<KeyValue> entries, WatchPosition position) {}
