/**
 * A member's v3 API. {@code V3Api} routes each gRPC call to a service method. {@code CallListener} delivers the
 * client's messages to that method, after {@code FaultyCall} has applied any injected faults. The KV, lease, lock and
 * election services execute requests through {@code GuardedStore}, which checks permissions and alarms.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3;

import org.jspecify.annotations.NullMarked;
