package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.GrpcStreams;
import java.net.URI;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The messages of one snapshot, for the thread that writes them. If it is slower than the member, the member waits: few
 * messages are in memory, whatever the size of the snapshot.
 */
final class SnapshotMessages implements GrpcStream.Listener, AutoCloseable {
    /** How many parts of the response to fetch ahead: enough to keep both sides busy. */
    private static final int PREFETCH_CHUNKS = 64;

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

    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final ClientRuntime runtime;
    private final WaitingThreads reader;
    private final GrpcStream stream;

    SnapshotMessages(GrpcStreams streams, URI endpoint, Request request) {
        runtime = streams.options().runtime();
        reader = new WaitingThreads(runtime);
        stream = streams.open(endpoint, request, this);
        stream.fetch(PREFETCH_CHUNKS);
    }

    @Override
    public void received(byte[] message) {
        add(new Event.Message(message));
    }

    @Override
    public void partRead() {
        add(new Event.Room());
    }

    @Override
    public void ended(GrpcStream.End how) {
        add(new Event.Ended(how));
    }

    private void add(Event event) {
        events.add(event);
        reader.wakeAll();
    }

    Event next(Duration atMost) throws InterruptedException {
        long end = runtime.nanoTime() + atMost.toNanos();
        while (!Thread.interrupted()) {
            if (!reader.await(() -> !events.isEmpty(), end - runtime.nanoTime())) {
                return new Event.Silence();
            }
            Event next = events.remove();
            if (!(next instanceof Event.Room)) {
                return next;
            }
            stream.fetch(1);
        }
        throw new InterruptedException();
    }

    @Override
    public void close() {
        stream.close();
    }
}
