package dev.pinwheel.etcd.embedded.wire.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The HPACK header blocks of gRPC responses. The blocks for successful calls are precomputed. */
final class Blocks {
    private static final Header OK = new Header(":status", "200");
    private static final Header GRPC = new Header("content-type", "application/grpc");

    private static final List<Header> HEAD = List.of(OK, GRPC);
    private static final List<Header> HEAD_OVER_TLS = List.of(
            OK,
            new Header("access-control-allow-headers", "accept, content-type, authorization"),
            new Header("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"),
            new Header("access-control-allow-origin", "*"),
            GRPC,
            new Header("trailer", "Grpc-Status"),
            new Header("trailer", "Grpc-Message"),
            new Header("trailer", "Grpc-Status-Details-Bin"));

    private static final byte[] ENCODED_HEAD = HpackEncoder.encode(HEAD);
    private static final byte[] ENCODED_HEAD_OVER_TLS = HpackEncoder.encode(HEAD_OVER_TLS);
    private static final byte[] SUCCESS = HpackEncoder.encode(status(GrpcStatus.OK, false));
    private static final byte[] SUCCESS_OVER_TLS = HpackEncoder.encode(status(GrpcStatus.OK, true));

    private Blocks() {}

    /**
     * Returns the headers before the first message.
     *
     * @param isCompressed whether the messages are compressed
     */
    static byte[] head(boolean hasTls, boolean isCompressed) {
        if (!isCompressed) {
            return hasTls ? ENCODED_HEAD_OVER_TLS : ENCODED_HEAD;
        }
        List<Header> fields = new ArrayList<>(hasTls ? HEAD_OVER_TLS : HEAD);
        fields.add(new Header("grpc-encoding", Gzip.NAME));
        return HpackEncoder.encode(fields);
    }

    static byte[] trailers(boolean hasTls, GrpcStatus status) {
        if (status.equals(GrpcStatus.OK)) {
            return hasTls ? SUCCESS_OVER_TLS : SUCCESS;
        }
        return HpackEncoder.encode(status(status, hasTls));
    }

    /** Returns a Trailers-Only response: a single header block that also carries the status. */
    static byte[] onlyTrailers(int httpStatus, GrpcStatus status) {
        List<Header> fields = new ArrayList<>();
        fields.add(new Header(":status", Integer.toString(httpStatus)));
        fields.add(GRPC);
        fields.addAll(status(status, false));
        return HpackEncoder.encode(fields);
    }

    /**
     * Returns the status trailers. As in Go, an empty {@code grpc-message} is omitted over TLS but sent in cleartext.
     */
    private static List<Header> status(GrpcStatus status, boolean hasTls) {
        Header code = new Header("grpc-status", Integer.toString(status.code()));
        return hasTls && status.message().isEmpty()
                ? List.of(code)
                : List.of(code, new Header("grpc-message", percentEncoded(status.message())));
    }

    private static String percentEncoded(String message) {
        StringBuilder text = new StringBuilder(message.length());
        for (byte next : message.getBytes(UTF_8)) {
            if (next >= ' ' && next <= '~' && next != '%') {
                text.append((char) next);
            } else {
                text.append(String.format(Locale.ROOT, "%%%02X", next & 0xff));
            }
        }
        return text.toString();
    }
}
