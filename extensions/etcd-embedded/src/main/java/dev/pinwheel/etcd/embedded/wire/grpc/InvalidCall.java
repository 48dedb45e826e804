package dev.pinwheel.etcd.embedded.wire.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.embedded.wire.server.ServerStream;
import dev.pinwheel.etcd.embedded.wire.server.StreamRequest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * etcd's response to a request that is not a valid gRPC call.
 *
 * @param httpStatus the HTTP status, or 0 to reset the stream. Over TLS, 0 sends a 400 instead. In cleartext, etcd 3.4
 *     always resets the stream
 */
record InvalidCall(int httpStatus, GrpcStatus status) {
    private static final Pattern GRPC = Pattern.compile("application/grpc([+;].*)?");

    /** Returns the rejection for an invalid request, or empty if the request is valid. */
    static Optional<InvalidCall> of(StreamRequest request) {
        if (request.headers().contains("connection")) {
            return refusal(0, GrpcStatus.INTERNAL, "request header \"Connection\" is not valid in HTTP/2");
        }
        if (request.authority().isEmpty() && !request.headers().contains("host")) {
            return refusal(400, GrpcStatus.INTERNAL, "missing :authority header");
        }
        String type = request.headers().first("content-type").orElse("");
        if (!GRPC.matcher(type).matches()) {
            return refusal(415, GrpcStatus.INVALID_ARGUMENT, "invalid gRPC request content-type \"" + type + "\"");
        }
        if (!request.method().equals("POST")) {
            return refusal(405, GrpcStatus.INTERNAL, "invalid gRPC request method \"" + request.method() + "\"");
        }
        try {
            request.headers().first(Timeout.HEADER).ifPresent(Timeout::parse);
            return Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return refusal(400, GrpcStatus.INTERNAL, String.valueOf(malformed.getMessage()));
        }
    }

    void send(ServerStream stream) {
        if (stream.port().hasTls()) {
            Header code = new Header(":status", Integer.toString(httpStatus == 0 ? 400 : httpStatus));
            Header type = new Header("content-type", "text/plain; charset=utf-8");
            stream.sendHeaders(HpackEncoder.encode(List.of(code, type)));
            stream.sendData((status.message() + "\n").getBytes(UTF_8), () -> {});
            stream.end();
        } else if (httpStatus == 0 || stream.port().release() == EtcdVersion.V3_4) {
            stream.reset(ErrorCode.PROTOCOL_ERROR);
        } else {
            stream.end(Blocks.onlyTrailers(httpStatus, status));
        }
    }

    private static Optional<InvalidCall> refusal(int httpStatus, int code, String message) {
        return Optional.of(new InvalidCall(httpStatus, new GrpcStatus(code, message)));
    }
}
