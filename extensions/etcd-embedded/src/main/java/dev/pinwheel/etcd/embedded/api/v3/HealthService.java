package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.concurrent.CompletableFuture;

/**
 * Implements gRPC's standard health service. Like etcd, it always reports the server as SERVING, and any named service
 * as unknown.
 */
final class HealthService {
    private static final int SERVING = 1;
    private static final int SERVICE_UNKNOWN = 3;

    void addTo(Methods methods) {
        methods.service("grpc.health.v1.Health").unary("Check", this::check).single("Watch", HealthService::watch);
    }

    private CompletableFuture<Content> check(Call call, ProtoMessage request) {
        if (!request.text(1).isEmpty()) {
            throw EtcdError.exception(GrpcStatus.NOT_FOUND, "unknown service");
        }
        return CompletableFuture.completedFuture(response -> response.number(1, SERVING));
    }

    /** Sends the status, which never changes, and leaves the call open. */
    private static void watch(Call call, ProtoMessage request) {
        int status = request.text(1).isEmpty() ? SERVING : SERVICE_UNKNOWN;
        call.send(response -> response.number(1, status));
    }
}
