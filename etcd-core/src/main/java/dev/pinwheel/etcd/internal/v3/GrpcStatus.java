package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a gRPC call ended.
 *
 * @param code 0 for success
 * @param text what went wrong, in etcd's words
 */
record GrpcStatus(int code, String text) {
    private static final String STATUS = "grpc-status";
    private static final Pattern CODE = Pattern.compile("[0-9]{1,9}");
    private static final Pattern IN_MESSAGE = Pattern.compile("rpc error: code = (\\w+) desc = (.*)", Pattern.DOTALL);
    private static final Pattern PLAIN_PERCENT = Pattern.compile("%(?![0-9a-fA-F]{2})");
    private static final int UNKNOWN = 2;
    private static final Optional<GrpcStatus> SUCCESS = Optional.of(new GrpcStatus(0, ""));

    /** The gRPC status names, indexed by code. */
    private static final List<String> CODES = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    private static final Pattern PREFIXES = Pattern.compile("^(rpc error: code = \\w+ desc = )?(etcdserver: |auth: )*");

    /** Reads the status from the trailers or headers. Returns empty if there is none, as in a truncated response. */
    static Optional<GrpcStatus> of(Response response) {
        Optional<String> inTrailers = response.trailers().first(STATUS);
        if (inTrailers.orElse("").equals("0")) {
            return SUCCESS;
        }
        Headers headers = inTrailers.isPresent() ? response.trailers() : response.headers();
        return headers.first(STATUS)
                .filter(code -> CODE.matcher(code).matches())
                .map(code -> {
                    String message = headers.first("grpc-message").orElse("");
                    return new GrpcStatus(Integer.parseInt(code), decode(message));
                });
    }

    /**
     * Percent-decodes the {@code grpc-message} header. Unlike form decoding, this preserves "+", and any "%" that is
     * not followed by two hex digits.
     */
    static String decode(String header) {
        String asInForm = PLAIN_PERCENT.matcher(header).replaceAll("%25").replace("+", "%2B");
        return URLDecoder.decode(asInForm, StandardCharsets.UTF_8);
    }

    /** Parses an error that arrived inside a stream message, such as "rpc error: code = Unauthenticated desc = ...". */
    static GrpcStatus ofRefusal(String text) {
        Matcher parts = IN_MESSAGE.matcher(text);
        return parts.matches()
                ? new GrpcStatus(Math.max(UNKNOWN, CODES.indexOf(parts.group(1))), parts.group(2))
                : new GrpcStatus(UNKNOWN, text);
    }

    boolean isSuccess() {
        return code == 0;
    }

    /** Returns the text without the prefixes that differ between versions of etcd. */
    String reason() {
        return PREFIXES.matcher(text).replaceFirst("");
    }

    /** One line for messages, such as "etcdserver: no leader (code 14)". */
    String describe() {
        return (text.isEmpty() ? "an error with no message" : ServerText.printable(text)) + " (code " + code + ")";
    }
}
