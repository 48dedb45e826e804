package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** Holds the response of one exchange until the client reads it. Not thread-safe. */
final class Inbox {
    private final SerialExchange near;
    private final Queue<Runnable> unread = new ArrayDeque<>();
    private boolean isReading;
    private boolean hasBegun;
    private boolean hasEnded;

    Inbox(SerialExchange near) {
        this.near = near;
    }

    boolean hasBegun() {
        return hasBegun;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void add(ResponseHead head, byte[] data) {
        offer(head, () -> near.data(ByteBuffer.wrap(data)));
    }

    void complete(ResponseHead head, Headers trailers) {
        offer(head, () -> {
            hasEnded = true;
            if (!trailers.equals(Headers.none())) {
                near.trailers(trailers);
            }
            near.complete();
        });
    }

    void fail(TransportException failure) {
        hasEnded = true;
        unread.clear();
        near.fail(failure);
    }

    void read() {
        isReading = unread.isEmpty();
        if (!isReading) {
            unread.remove().run();
        }
    }

    private void offer(ResponseHead head, Runnable report) {
        if (hasEnded) {
            return;
        }
        unread.add(report);
        if (!hasBegun) {
            hasBegun = true;
            near.headers(head);
        } else if (isReading) {
            read();
        }
    }
}
