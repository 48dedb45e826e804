package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.engine.Request;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.GrpcStreams;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The messages of one snapshot, for the thread that writes them. If it is slower than the member, the member waits: few
 * messages are in memory, whatever the size of the snapshot.
 */
final class SnapshotMessages implements GrpcStream.Listener, AutoCloseable {
    /** How many parts of the response to fetch ahead: enough to keep both sides busy. */
    private static final int IN_MEMORY = 64;

    /** What happened next. */
    sealed interface Event {
        /** A message without gRPC's prefix. */
        @SuppressWarnings("ArrayRecordComponent") // Never compared.
        record Message(byte[] bytes) implements Event {}

        /** The stream has ended. */
        record Ended(GrpcStream.End how) implements Event {}

        /** The messages of a part were taken, so there is room for another. Never returned. */
        record Room() implements Event {}

        /** The time was up. */
        record Silence() implements Event {}
    }

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final GrpcStream stream;

    SnapshotMessages(GrpcStreams streams, URI endpoint, Request request) {
        stream = streams.open(endpoint, request, this);
        stream.fetch(IN_MEMORY);
    }

    @Override
    public void received(byte[] message) {
        events.add(new Event.Message(message));
    }

    @Override
    public void partRead() {
        events.add(new Event.Room());
    }

    @Override
    public void ended(GrpcStream.End how) {
        events.add(new Event.Ended(how));
    }

    Event next(Duration atMost) throws InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        Event next = events.poll(atMost.toNanos(), TimeUnit.NANOSECONDS);
        while (next instanceof Event.Room) {
            stream.fetch(1);
            next = events.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        return next == null ? new Event.Silence() : next;
    }

    @Override
    public void close() {
        stream.close();
    }
}
