package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import java.util.Arrays;
import java.util.List;

/**
 * Builds watch responses and parses watch requests, for tests that act as the server. Unless noted, messages do not
 * include the gRPC length prefix.
 */
public final class FakeWatches {
    /** The ID that a client assigns to its first watch. Later watches count up from here. */
    public static final long FIRST = (1L << 32) + 1;

    private static final int CLUSTER = 7;

    private FakeWatches() {}

    /** A parsed watch request. {@code number} is the start revision for a create, or the watch ID for a cancel. */
    public record Request(Kind kind, long number) {
        public enum Kind {
            CREATE,
            CANCEL,
            PROGRESS
        }
    }

    public static Request request(byte[] message) {
        try {
            ProtoReader reader = new ProtoReader(message);
            reader.next();
            Request.Kind kind = Request.Kind.values()[reader.field() - 1];
            int wanted = kind == Request.Kind.CREATE ? 3 : 1;
            ProtoReader content = reader.message();
            long number = 0;
            while (content.next()) {
                if (content.field() == wanted) {
                    number = content.number();
                } else {
                    content.skip();
                }
            }
            return new Request(kind, number);
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns whether a create request allows the server to fragment large responses. */
    public static boolean isCut(byte[] create) {
        return numberOf(create, 8) != 0;
    }

    /** Returns the watch ID in a create request. */
    public static long idOf(byte[] create) {
        return numberOf(create, 7);
    }

    private static long numberOf(byte[] request, int field) {
        try {
            ProtoReader reader = new ProtoReader(request);
            reader.next();
            ProtoReader content = reader.message();
            return content.next(field) ? content.number() : 0;
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a "created" response from a member whose store is at the given revision. */
    public static byte[] created(long id, long revision) {
        return message(response(id, revision).flag(3, true));
    }

    /** Returns a response that rejects a create request. */
    public static byte[] refused(String reason) {
        return message(response(-1, 1).flag(3, true).flag(4, true).text(6, reason));
    }

    /** Returns the response with which {@code etcd grpc-proxy} rejects a watch on an empty range. */
    public static byte[] refusedWithoutHeader() {
        return message(new ProtoWriter().number(2, -1).flag(3, true).flag(4, true));
    }

    /** Returns whether a request is a ping. The client pings by trying to watch an empty range. */
    public static boolean isPing(byte[] request) {
        byte[] ping = WatchRequests.ping();
        return Arrays.equals(request, Arrays.copyOfRange(ping, GrpcMessageReader.PREFIX_LENGTH, ping.length));
    }

    /** Returns a progress notification for one watch, or for the whole stream if the ID is -1. */
    public static byte[] progress(long id, long revision) {
        return message(response(id, revision));
    }

    /** Returns a response that cancels a watch because the history was compacted at the given revision. */
    public static byte[] compacted(long id, long revision) {
        return message(response(id, 0).flag(4, true).number(5, revision));
    }

    /** Returns a {@code Status} response with the given etcd version, including the gRPC length prefix. */
    public static byte[] status(String version) {
        ProtoWriter header = new ProtoWriter().number(1, CLUSTER).number(2, 8).number(3, 1);
        return new ProtoWriter().message(1, header).text(2, version).toGrpcMessage();
    }

    /** Returns an empty {@code Range} response, including the gRPC length prefix. */
    public static byte[] nothingFound(long cluster, long revision) {
        ProtoWriter header = new ProtoWriter().number(1, cluster).number(2, 8).number(3, revision);
        return new ProtoWriter().message(1, header).toGrpcMessage();
    }

    /** Returns a response with one put event for each of the given revisions. */
    public static byte[] puts(long id, String key, int valueLength, List<Long> revisions) {
        return puts(id, key, valueLength, revisions, revisions.get(revisions.size() - 1));
    }

    /** Returns a response with one put event per revision, and {@code present} as the header's revision. */
    public static byte[] puts(long id, String key, int valueLength, List<Long> revisions, long present) {
        ProtoWriter response = response(id, present);
        for (long revision : revisions) {
            ProtoWriter entry = new ProtoWriter()
                    .text(1, key)
                    .number(2, 2)
                    .number(3, revision)
                    .number(4, revision)
                    .bytes(5, Bytes.of(new byte[valueLength]));
            response.message(11, new ProtoWriter().message(2, entry));
        }
        return message(response);
    }

    private static ProtoWriter response(long id, long revision) {
        ProtoWriter header = new ProtoWriter().number(1, CLUSTER).number(2, 8).number(3, revision);
        return new ProtoWriter().message(1, header).number(2, id);
    }

    private static byte[] message(ProtoWriter writer) {
        byte[] whole = writer.toGrpcMessage();
        return Arrays.copyOfRange(whole, GrpcMessageReader.PREFIX_LENGTH, whole.length);
    }
}
