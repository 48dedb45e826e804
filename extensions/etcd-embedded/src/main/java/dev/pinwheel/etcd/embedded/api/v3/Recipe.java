package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.cluster.WatchStream;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Comparison;
import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.RevisionBounds;
import dev.pinwheel.etcd.embedded.state.v3.SortOrder;
import dev.pinwheel.etcd.embedded.state.v3.SortTarget;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperation;
import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The steps of a call for a lock or an election. Those who want it each have a key below its name, and the oldest key
 * wins. As in etcd, all errors have the code 2.
 */
final class Recipe {
    private static final long DEFAULT_TTL_SECONDS = 60;

    private final Call call;
    private final V3Member member;
    private final GuardedStore store;
    private Runnable closeWatch = () -> {};

    Recipe(Call call, V3Member member, GuardedStore store) {
        this.call = call;
        this.member = member;
        this.store = store;
        call.onEnd(() -> closeWatch.run());
    }

    /** Returns the key that a lease has in the queue of a name. */
    static Bytes key(Bytes name, long lease) {
        String id = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
        return new Bytes(name.octets() + "/" + id);
    }

    /** Returns a condition that a key was created at a revision; 0 if it must not exist. */
    static Comparison createdAt(Bytes key, long revision) {
        return new Comparison(
                key, Bytes.EMPTY, Comparison.Target.CREATE_REVISION, Comparison.Relation.EQUAL, revision, Bytes.EMPTY);
    }

    /** Reads the oldest key of a queue. */
    static Range oldest(Bytes name) {
        return first(name, SortOrder.ASCENDING, RevisionBounds.NONE);
    }

    <R> void execute(StoreRequest<R> request, Consumer<R> next) {
        try {
            call.await(store.execute(call, request), applied -> next.accept(applied.result()), this::fail);
        } catch (RequestException | RuntimeException refused) {
            fail(refused);
        }
    }

    /** Continues with the lease of the client, or with a new one that expires after a minute. */
    void withLease(long lease, LongConsumer next) {
        if (lease != 0) {
            next.accept(lease);
        } else {
            execute(new LeaseGrant(0, DEFAULT_TTL_SECONDS), granted -> next.accept(granted.id()));
        }
    }

    /**
     * Gives up the place in a queue if the call ends first. A killed member cannot do that, so the key then stays until
     * its lease ends.
     *
     * @return an action for the time when the call has got what it waits for
     */
    @SuppressWarnings("FutureReturnValueIgnored") // No client waits for the result.
    Runnable resignAtEnd(TxnOperation<?> resignation) {
        AtomicBoolean waits = new AtomicBoolean(true);
        call.onEnd(() -> {
            if (waits.get()) {
                call.scheduleOnServer(() -> member.store().execute(resignation));
            }
        });
        return () -> waits.set(false);
    }

    /** Continues when all keys of a queue that were created before a revision have gone. */
    void awaitOlder(Bytes name, long createRevision, Runnable next) {
        RevisionBounds older = new RevisionBounds(0, 0, 0, createRevision - 1);
        execute(first(name, SortOrder.DESCENDING, older), found -> {
            Optional<KeyValue> predecessor = found.keyValues().stream().findFirst();
            if (predecessor.isEmpty()) {
                next.run();
                return;
            }
            WatchRequest watch = from(predecessor.get().key(), Bytes.EMPTY, found.revision());
            watch(watch, (message, event) -> {
                if (event.isDeletion()) {
                    awaitOlder(name, createRevision, next);
                }
                return !event.isDeletion();
            });
        });
    }

    /** Handles an event, and returns whether the watch continues. */
    interface EventHandler {
        boolean handle(WatchMessage message, Event event);
    }

    /** Passes events to a handler until it has enough, or the call ends. */
    void watch(WatchRequest request, EventHandler handler) {
        WatchStream stream = member.store().watch();
        closeWatch.run();
        closeWatch = stream::close;
        stream.create(request);
        stream.onMessages(() -> call.schedule(Duration.ZERO, () -> passEvents(stream, handler)));
    }

    static WatchRequest from(Bytes key, Bytes rangeEnd, long revision) {
        return new WatchRequest(key, rangeEnd, revision, 0, false, false, false, false, false);
    }

    static WatchRequest queueFrom(Bytes name, long revision) {
        return from(prefix(name), prefixEnd(name), revision);
    }

    void fail(String text) {
        call.end(new GrpcStatus(GrpcStatus.UNKNOWN, text));
    }

    private void fail(Throwable failure) {
        fail(Failures.status(failure).message());
    }

    private void passEvents(WatchStream stream, EventHandler handler) {
        for (Optional<WatchMessage> next = stream.take(); next.isPresent(); next = stream.take()) {
            WatchMessage message = next.get();
            if (message.isCanceled()) {
                fail(new RequestException(RequestError.COMPACTED));
                return;
            }
            for (Event event : message.events()) {
                if (!handler.handle(message, event)) {
                    stream.close();
                    return;
                }
            }
        }
    }

    private static Range first(Bytes name, SortOrder order, RevisionBounds bounds) {
        return new Range(
                prefix(name), prefixEnd(name), 0, 1, SortTarget.CREATE_REVISION, order, bounds, false, false, false);
    }

    private static Bytes prefix(Bytes name) {
        return new Bytes(name.octets() + "/");
    }

    /** Returns the first key after those with the prefix. */
    private static Bytes prefixEnd(Bytes name) {
        return new Bytes(name.octets() + "0");
    }
}
