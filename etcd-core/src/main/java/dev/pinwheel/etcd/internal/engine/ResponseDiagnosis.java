package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.explain.OtherServers;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Explains a response that the client cannot decode. For example, the server may not offer this version of the API. */
final class ResponseDiagnosis {
    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private ResponseDiagnosis() {}

    /**
     * Describes the invalid response. If the response suggests that the server lacks the API, this first sends the
     * server further requests to find out why.
     */
    static CompletableFuture<InvalidResponse> of(
            Response response, UnreadableResponseException unreadable, CallContext context) {
        Protocol.Diagnosis diagnosis = context.protocol().diagnosis(response).orElse(null);
        if (diagnosis == null) {
            String hint = OtherServers.hint(response.endpoint(), response.headers(), response.bodyStart());
            return CompletableFuture.completedFuture(
                    InvalidResponse.of(response, unreadable.fault() + hint, unreadable.getCause()));
        }
        Optional<Deadline> deadline = context.deadline().or(() -> Optional.of(Deadline.in(context.runtime(), TIMEOUT)));
        CallContext toServer = context.probing(response.endpoint()).withDeadline(deadline);
        return Futures.forAll(
                        diagnosis.requests(),
                        request -> new Call(toServer, request).start().thenApply(ResponseDiagnosis::text))
                .thenApply(all -> InvalidResponse.refusal(
                        response, diagnosis.explanation().apply(all)));
    }

    private static String text(CallResult result) {
        if (!(result instanceof Response response) || response.status() != 200) {
            return "";
        }
        byte[] body = response.body();
        return new String(body, 0, Math.min(body.length, MAX_BODY_BYTES), StandardCharsets.UTF_8);
    }
}
