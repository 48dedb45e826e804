package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.AuthMessages;
import java.util.List;
import java.util.Optional;

/** Calls of etcd's service {@code Auth}. Each is a value. */
final class AuthOperations {
    private AuthOperations() {}

    /** Whether authentication is on; empty if the server is too old for this call, as etcd 3.4 is. */
    static ApiCall<Optional<Boolean>> status() {
        ApiCall<Boolean> status = GrpcCalls.of(
                V3Names.AUTH_STATUS,
                AuthMessages.texts(),
                CallKind.READ,
                "the status of authentication",
                AuthMessages::isEnabled);
        return new ApiCall<>(
                status.request(),
                (request, response) -> GrpcCalls.isRefusal(response, "unknown method")
                        ? Optional.empty()
                        : Optional.of(status.reader().read(request, response)));
    }

    /** Returns false if no user can log in, because authentication is off. Otherwise, it is refused. */
    static ApiCall<Boolean> loginWithoutName() {
        ApiCall<String> login = GrpcCalls.of(
                V3Names.AUTH_AUTHENTICATE,
                AuthMessages.texts(),
                CallKind.READ,
                "a login that shows whether authentication is on",
                AuthMessages::token);
        return new ApiCall<>(
                login.request(),
                (request, response) -> !GrpcCalls.isRefusal(response, "authentication is not enabled")
                        && !login.reader().read(request, response).isEmpty());
    }

    /** A read that results in names. */
    static ApiCall<List<String>> names(String method, Object subject, String... texts) {
        return GrpcCalls.of("Auth/" + method, AuthMessages.texts(texts), CallKind.READ, subject, AuthMessages::names);
    }

    /** A change. Its result says nothing. */
    static ApiCall<byte[]> change(String method, Object subject, String... texts) {
        return change(method, subject, AuthMessages.texts(texts));
    }

    /** A change. Its result says nothing. */
    static ApiCall<byte[]> change(String method, Object subject, byte[] message) {
        return GrpcCalls.of("Auth/" + method, message, CallKind.WRITE, subject, response -> response);
    }
}
