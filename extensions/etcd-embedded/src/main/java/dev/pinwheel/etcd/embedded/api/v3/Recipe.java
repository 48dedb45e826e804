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
 * The steps shared by lock and election calls. Each contender creates a key under the lock or election name. These keys
 * form a queue in which the oldest key wins. As in etcd, all errors have the code UNKNOWN (2).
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

    /** Returns a contender's key: the name, a slash, and the lease ID in hex. */
    static Bytes key(Bytes name, long lease) {
        String id = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
        return new Bytes(name.octets() + "/" + id);
    }

    /** Returns a comparison on a key's create revision. A revision of 0 means that the key must not exist. */
    static Comparison createdAt(Bytes key, long revision) {
        return new Comparison(
                key, Bytes.EMPTY, Comparison.Target.CREATE_REVISION, Comparison.Relation.EQUAL, revision, Bytes.EMPTY);
    }

    /** Returns a request for the oldest key under {@code name}. */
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

    /** Passes the client's lease to {@code next}. If {@code lease} is 0, grants a 60-second lease and passes that. */
    void withLease(long lease, LongConsumer next) {
        if (lease != 0) {
            next.accept(lease);
        } else {
            execute(new LeaseGrant(0, DEFAULT_TTL_SECONDS), granted -> next.accept(granted.id()));
        }
    }

    /**
     * Arranges for the contender to leave the queue if the call ends while it is still waiting. A killed member cannot
     * do this, so the key then remains until its lease expires or is revoked.
     *
     * @return an action that cancels this cleanup; run it when the wait is over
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

    /**
     * Runs {@code next} once every key under {@code name} that is older than {@code createRevision} has been deleted.
     */
    void awaitOlder(Bytes name, long createRevision, Runnable next) {
        RevisionBounds older = new RevisionBounds(0, 0, 0, createRevision - 1);
        execute(first(name, SortOrder.DESCENDING, older), found -> {
            Optional<KeyValue> predecessor = found.keyValues().stream().findFirst();
            if (predecessor.isEmpty()) {
                next.run();
                return;
            }
            WatchRequest watch = from(predecessor.get().key(), Bytes.EMPTY, found.revision());
            watch(watch, (_, event) -> {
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

    /** Passes events to {@code handler} until it returns false or the call ends. */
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

    /** Returns the exclusive range end for the prefix: '0' is the character after '/'. */
    private static Bytes prefixEnd(Bytes name) {
        return new Bytes(name.octets() + "0");
    }
}
