package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The first messages of a response of {@code RangeStream}, or all of them.
 *
 * @param header only the last message has it
 * @param hasMore whether the range may have further entries
 */
public record RangePieces(List<KeyValue> entries, Optional<Header> header, boolean hasMore) {

    /** Reads messages without gRPC's prefix. */
    public static RangePieces read(Namespace namespace, List<byte[]> messages) throws MalformedMessageException {
        KvResponses responses = new KvResponses(namespace);
        List<KeyValue> entries = new ArrayList<>();
        Optional<Header> header = Optional.empty();
        boolean hasMore = false;
        for (byte[] message : messages) {
            ProtoReader piece = rangeResponse(new ProtoReader(message));
            while (piece.next()) {
                switch (piece.field()) {
                    case 1 -> header = Optional.of(HeaderMessages.read(piece.message()));
                    case 2 -> entries.add(responses.entry(piece));
                    case 3 -> hasMore = piece.flag();
                    default -> piece.skip();
                }
            }
        }
        return new RangePieces(entries, header, hasMore || header.isEmpty());
    }

    private static ProtoReader rangeResponse(ProtoReader message) throws MalformedMessageException {
        while (message.next()) {
            if (message.field() == 1) {
                return message.message();
            }
            message.skip();
        }
        throw new MalformedMessageException("the message has no piece of a range");
    }
}
