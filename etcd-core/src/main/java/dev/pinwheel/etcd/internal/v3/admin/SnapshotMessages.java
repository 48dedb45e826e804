package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.GrpcStreams;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Queues snapshot messages for the thread that writes them to disk. Applies backpressure if that thread is slower than
 * the member, so memory use does not depend on the snapshot's size.
 */
final class SnapshotMessages implements GrpcStream.Listener, AutoCloseable {
    /** The number of response chunks to prefetch, which is enough to keep both the member and the writer busy. */
    private static final int PREFETCH_CHUNKS = 64;

    /** An event in the snapshot stream. */
    sealed interface Event {
        /** A message without the gRPC length prefix. */
        @SuppressWarnings("ArrayRecordComponent") // Never compared.
        record Message(byte[] bytes) implements Event {}

        /** The stream has ended. */
        record Ended(GrpcStream.End how) implements Event {}

        /** Marks the end of a chunk's messages, so that another chunk can be fetched. {@code next} never returns it. */
        record Room() implements Event {}

        /** Nothing arrived before the timeout. */
        record Silence() implements Event {}
    }

    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final ClientRuntime runtime;
    private final WaitingThreads reader;
    private final GrpcStream stream;

    SnapshotMessages(GrpcStreams streams, Connection connection, Request request) {
        runtime = streams.context().runtime();
        reader = new WaitingThreads(runtime);
        stream = streams.open(connection, request, this);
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
