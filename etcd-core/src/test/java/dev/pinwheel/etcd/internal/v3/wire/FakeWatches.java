package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import java.util.Arrays;
import java.util.List;

/** What a member says on a stream of watches, for tests that play the member. Without gRPC's prefix. */
public final class FakeWatches {
    /** What a client calls its first watch; the next one has the next number. */
    public static final long FIRST = (1L << 32) + 1;

    private static final int CLUSTER = 7;

    private FakeWatches() {}

    /** What the client asks for. */
    public record Request(Kind kind, long number) {
        /** The number is the first revision of a watch that is created, or the id of one that is cancelled. */
        public enum Kind {
            CREATE,
            CANCEL,
            PROGRESS
        }
    }

    /** Reads a request. */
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

    /** Returns whether a request to create a watch lets the member cut long responses. */
    public static boolean isCut(byte[] create) {
        return numberOf(create, 8) != 0;
    }

    /** Returns the id that a request to create a watch asks for. */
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

    /** A watch was created at a member whose store has this revision. */
    public static byte[] created(long id, long revision) {
        return message(response(id, revision).flag(3, true));
    }

    /** A watch was not created. */
    public static byte[] refused(String reason) {
        return message(response(-1, 1).flag(3, true).flag(4, true).text(6, reason));
    }

    /** How {@code etcd grpc-proxy} refuses a range without keys. */
    public static byte[] refusedWithoutHeader() {
        return message(new ProtoWriter().number(2, -1).flag(3, true).flag(4, true));
    }

    /** Returns whether a request is a ping, which asks for a range without keys. */
    public static boolean isPing(byte[] request) {
        byte[] ping = WatchRequests.ping();
        return Arrays.equals(request, Arrays.copyOfRange(ping, GrpcMessageReader.PREFIX_LENGTH, ping.length));
    }

    /** All watches of the stream, or one with this id, have come so far. */
    public static byte[] progress(long id, long revision) {
        return message(response(id, revision));
    }

    /** The history that a watch needs was compacted at this revision. */
    public static byte[] compacted(long id, long revision) {
        return message(response(id, 0).flag(4, true).number(5, revision));
    }

    /** The status of a member of this version, with gRPC's prefix. */
    public static byte[] status(String version) {
        ProtoWriter header = new ProtoWriter().number(1, CLUSTER).number(2, 8).number(3, 1);
        return new ProtoWriter().message(1, header).text(2, version).toGrpcMessage();
    }

    /** The response to a read that finds nothing, with gRPC's prefix. */
    public static byte[] nothingFound(long cluster, long revision) {
        ProtoWriter header = new ProtoWriter().number(1, cluster).number(2, 8).number(3, revision);
        return new ProtoWriter().message(1, header).toGrpcMessage();
    }

    /** One key was written at each of the revisions. */
    public static byte[] puts(long id, String key, int valueLength, List<Long> revisions) {
        return puts(id, key, valueLength, revisions, revisions.get(revisions.size() - 1));
    }

    /** One key was written at each of the revisions, and the store has come further. */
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
