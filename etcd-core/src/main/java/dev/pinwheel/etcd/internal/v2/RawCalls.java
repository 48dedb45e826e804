package dev.pinwheel.etcd.internal.v2;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.RequestBody;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.RawResponse;
import org.jspecify.annotations.Nullable;

/** Sends user-built requests and returns their responses unparsed. */
public final class RawCalls {
    private RawCalls() {}

    /** Wraps the request in a call whose reader accepts any response. */
    public static ApiCall<RawResponse> of(RawRequest request) {
        String[] target = request.target().split("\\?", 2);
        @Nullable
        RequestBody body = request.body()
                .map(given -> new RequestBody(given.contentType(), given.bytes()))
                .orElse(null);
        return new ApiCall<>(
                new Request(request.method(), target[0], target.length > 1 ? target[1] : "", body, kind(request)),
                (_, answer) -> new RawResponse(answer.endpoint(), answer.status(), answer.headers(), answer.body()));
    }

    private static CallKind kind(RawRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return CallKind.WRITE;
        }
        boolean isLocal =
                request.target().contains("/v2/keys") && !request.target().contains("quorum=true");
        return isLocal ? CallKind.LOCAL_READ : CallKind.READ;
    }
}
