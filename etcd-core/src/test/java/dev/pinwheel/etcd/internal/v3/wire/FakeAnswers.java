package dev.pinwheel.etcd.internal.v3.wire;

import java.net.URI;
import java.util.List;

/** Builds length-prefixed gRPC responses for a member with an empty store. Member IDs start at 1. */
public record FakeAnswers(long cluster, long member) {

    /** Reads a numeric field from a request. The request must not include the gRPC length prefix. */
    public static long number(byte[] request, int field) {
        try {
            ProtoReader reader = new ProtoReader(request);
            return reader.next(field) ? reader.number() : 0;
        } catch (MalformedMessageException malformed) {
            throw new AssertionError(malformed);
        }
    }

    public byte[] empty() {
        return response().toGrpcMessage();
    }

    public byte[] members(List<URI> clientUrls) {
        ProtoWriter response = response();
        for (int id = 1; id <= clientUrls.size(); id++) {
            URI url = clientUrls.get(id - 1);
            response.message(
                    2, new ProtoWriter().number(1, id).text(2, url.getHost()).text(4, url.toString()));
        }
        return response.toGrpcMessage();
    }

    public byte[] token(String token) {
        return response().text(2, token).toGrpcMessage();
    }

    public byte[] status(long leader) {
        return response().text(2, "3.6.0").number(4, leader).toGrpcMessage();
    }

    /** Returns the response to a grant or a renewal. */
    public byte[] lease(long id, long ttlSeconds) {
        return response().number(2, id).number(3, ttlSeconds).toGrpcMessage();
    }

    public byte[] watchCreated(long id) {
        return response().number(2, id).flag(3, true).toGrpcMessage();
    }

    public byte[] pingRejected() {
        return response().number(2, -1).flag(3, true).flag(4, true).toGrpcMessage();
    }

    private ProtoWriter response() {
        return new ProtoWriter()
                .message(
                        1,
                        new ProtoWriter()
                                .number(1, cluster)
                                .number(2, member)
                                .number(3, 7)
                                .number(4, 2));
    }
}
