package dev.pinwheel.etcd.embedded.state.v2;

import java.util.List;

/** Everything that happened during one operation: first nodes expired, then the operation returned its result. */
public record Outcome(List<Event> expired, OperationResult result, List<Delivery> deliveries) {}
