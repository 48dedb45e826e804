package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoReader;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.concurrent.CompletableFuture;

/** Serves gRPC's standard health checks. Like etcd, a member is always healthy as a whole, and knows no services. */
final class HealthService {
    private static final int NOT_FOUND = 5;
    private static final int SERVING = 1;
    private static final int SERVICE_UNKNOWN = 3;

    void addTo(Methods methods) {
        methods.service("grpc.health.v1.Health").unary("Check", this::check).stream(
                "Watch", call -> new SingleRequest(call, request -> watch(call, request)));
    }

    private CompletableFuture<Content> check(Call call, ProtoReader request) {
        if (!service(request).isEmpty()) {
            throw EtcdError.exception(NOT_FOUND, "unknown service");
        }
        return CompletableFuture.completedFuture(response -> response.number(1, SERVING));
    }

    /** Sends the status, which never changes, and leaves the call open. */
    private static void watch(Call call, ProtoReader request) {
        int status = service(request).isEmpty() ? SERVING : SERVICE_UNKNOWN;
        call.send(response -> response.number(1, status));
    }

    private static String service(ProtoReader request) {
        String service = "";
        while (request.next()) {
            if (request.field() == 1) {
                service = request.text();
            }
        }
        return service;
    }
}
