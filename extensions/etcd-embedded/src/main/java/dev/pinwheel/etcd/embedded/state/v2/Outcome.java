package dev.pinwheel.etcd.embedded.state.v2;

import java.util.List;

/**
 * Everything that one operation produced: the expirations that preceded it, its result, and the events to deliver to
 * watchers.
 */
public record Outcome(List<Event> expired, OperationResult result, List<Delivery> deliveries) {}
