package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A response from etcd's {@code Watch} service. One stream carries the responses for many watches.
 *
 * @param id the watch ID; {@link #NO_WATCH} if the response applies to the whole stream, or if a watch could not be
 *     created
 * @param compactRevision the oldest remaining revision if the history that the watch needs was compacted; otherwise 0
 * @param cancelReason etcd's reason for cancelling the watch, verbatim
 * @param isFragment whether the events continue in the next response
 * @param changes the events. They are decoded lazily, because decoding their keys requires the watch's namespace
 */
public record WatchResponse(
        Header header,
        long id,
        boolean isCreated,
        boolean isCanceled,
        long compactRevision,
        String cancelReason,
        boolean isFragment,
        Changes changes) {

    /** The watch ID in responses that are not for a specific watch. */
    public static final long NO_WATCH = -1;

    /** The changes of a response. */
    public static final class Changes {
        private final List<ProtoReader> messages;

        private Changes(List<ProtoReader> messages) {
            this.messages = messages;
        }

        /** Returns whether the response has no events, as in a progress notification. */
        public boolean isEmpty() {
            return messages.isEmpty();
        }

        /** Decodes the events. Call this only once, because it consumes the underlying readers. */
        public List<WatchedChange> read(Namespace namespace, KeyRange range) throws MalformedMessageException {
            KvResponses entries = new KvResponses(namespace);
            List<WatchedChange> read = new ArrayList<>(messages.size());
            for (ProtoReader message : messages) {
                WatchedChange change = change(message, entries);
                if (!range.contains(change.entry().keyBytes())) {
                    throw new MalformedMessageException("the response has an event for key "
                            + change.entry().keyBytes() + ", which is outside the watched range");
                }
                read.add(change);
            }
            return read;
        }

        private static WatchedChange change(ProtoReader reader, KvResponses entries) throws MalformedMessageException {
            boolean isDelete = false;
            KeyValue entry = null;
            Optional<KeyValue> previous = Optional.empty();
            while (reader.next()) {
                switch (reader.field()) {
                    case 1 -> isDelete = reader.number() != 0;
                    case 2 -> entry = entries.entry(reader);
                    case 3 -> previous = Optional.of(entries.entry(reader));
                    default -> reader.skip();
                }
            }
            return new WatchedChange(isDelete, require(entry), previous);
        }

        private static KeyValue require(@Nullable KeyValue entry) throws MalformedMessageException {
            if (entry == null || entry.modRevision() <= 0) {
                throw new MalformedMessageException("the response has an event with a missing key or revision");
            }
            return entry;
        }
    }

    /** Returns whether the client has dropped the response, because one of its changes exceeds the body limit. */
    public boolean isTooLarge() {
        return isCanceled && isFragment; // WatchPart.tooLarge sets both flags; etcd never does.
    }

    /** Reads a response without the gRPC length prefix. */
    public static WatchResponse read(byte[] message) throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        Header header = null;
        long id = 0;
        boolean isCreated = false;
        boolean isCanceled = false;
        long compactRevision = 0;
        String cancelReason = "";
        boolean isFragment = false;
        List<ProtoReader> changes = new ArrayList<>();
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> header = HeaderMessages.read(reader.message());
                case 2 -> id = reader.number();
                case 3 -> isCreated = reader.flag();
                case 4 -> isCanceled = reader.flag();
                case 5 -> compactRevision = reader.number();
                case 6 -> cancelReason = reader.text();
                case 7 -> isFragment = reader.flag();
                case 11 -> changes.add(reader.message());
                default -> reader.skip();
            }
        }
        if (header == null && isCreated && isCanceled) {
            header = Header.of(0, 0, 0, 0); // etcd grpc-proxy 3.6.17 omits the header when it rejects an empty range.
        }
        return new WatchResponse(
                HeaderMessages.require(header),
                id,
                isCreated,
                isCanceled,
                compactRevision,
                cancelReason,
                isFragment,
                new Changes(changes));
    }
}
