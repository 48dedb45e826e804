package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A response of etcd's service {@code Watch}. One stream carries those of many watches.
 *
 * @param id the watch; {@link #NO_WATCH} for all watches of the stream, or for one that was not created
 * @param compactRevision the first revision that is left, if the history that the watch needs was deleted. Otherwise 0
 * @param cancelReason why etcd has cancelled the watch, in its own words
 * @param isFragment whether more changes of this response follow in the next one
 * @param changes are read only when the watch is known, because its namespace decides about their keys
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

    /** The id of responses that belong to no single watch. */
    public static final long NO_WATCH = -1;

    /** The changes of a response. */
    public static final class Changes {
        private final List<ProtoReader> messages;

        private Changes(List<ProtoReader> messages) {
            this.messages = messages;
        }

        /** Returns whether the response has no changes, but only says how far the watch has come. */
        public boolean isEmpty() {
            return messages.isEmpty();
        }

        /** Reads the changes, once. */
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
        return isCanceled && isFragment; // etcd never sets both.
    }

    /** Reads a response without gRPC's prefix. */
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
            header = Header.of(0, 0, 0, 0); // etcd grpc-proxy 3.6.17 refuses a range without keys in this way.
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
