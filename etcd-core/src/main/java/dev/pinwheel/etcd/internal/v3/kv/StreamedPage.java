package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallOptions;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.engine.UnservedPaths;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.GrpcPieces;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.KvRequests;
import dev.pinwheel.etcd.internal.v3.wire.RangePieces;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads a page of a long scan with {@code RangeStream} of etcd 3.7 (K5.2).
 *
 * <p>A limit would make etcd count the rest of the range, as it does for {@code Range}. So a page asks for all that is
 * left, and cancels the stream when it has enough. One stream for the whole scan would save little, and an application
 * that reads slowly or stops would hold memory of the member and a part of the connection's window.
 *
 * @param rest has a revision, and no filters
 * @param count the number of keys in its range
 */
record StreamedPage(KvOperations operations, Get rest, long count) {
    /** The first message has ten entries, however large they are. */
    static final int FIRST_ENTRIES = 10;

    private static final int ENOUGH_BYTES = 2 * 1024 * 1024;
    private static final int MAX_BYTES = 3 * ENOUGH_BYTES; // A message has up to 3 MiB, unless values grow.

    /** The pieces of a stream, and the endpoint that has sent them. */
    private record Streamed(RangePieces pieces, URI endpoint) {}

    /**
     * Returns how to read the page.
     *
     * @param substitute reads it with {@code Range}. Older members and etcd's proxy answer UNIMPLEMENTED, and other
     *     proxies refuse an unknown method in any way. So it follows any failure, and also reports those that last
     */
    Steps<Page> steps(Function<Get.Result, Page> toPage, Steps<Page> substitute) {
        return options -> {
            UnservedPaths unserved = options.unserved();
            // If no member answers, the caller waits for the deadline of the substitute, too.
            CallOptions shorter = options.until(options.deadline().map(StreamedPage::half));
            ApiCall<Streamed> stream = stream(shorter.deadline().map(StreamedPage::half));
            String path = stream.request().path();
            if (unserved.contains(path)) {
                return substitute.start(options);
            }
            Steps<Page> instead = substitute.map(page -> {
                unserved.add(path);
                return page;
            });
            Steps<Optional<Get.Result>> confirmed =
                    unused -> stream.then(this::confirm).start(shorter);
            return confirmed
                    .then(read -> read.map(toPage).map(Steps::done).orElse(instead), failure -> {
                        if (failure instanceof CallCancelledException) {
                            throw failure;
                        }
                        return instead;
                    })
                    .start(options);
        };
    }

    private static Deadline half(Deadline all) {
        return Deadline.in(all.runtime(), all.left().dividedBy(2));
    }

    /** Stops early on a slow network, so that a page needs no longer deadline than one of {@code Range}. */
    private ApiCall<Streamed> stream(Optional<Deadline> until) {
        byte[] message = new KvRequests(operations.namespace()).get(rest);
        CallKind kind = rest.isSerializable() ? CallKind.LOCAL_READ : CallKind.READ;
        Request request = GrpcCalls.of(V3Names.KV_RANGE_STREAM, message, kind, rest, unread -> unread)
                .request();
        return new GrpcPieces(ENOUGH_BYTES, MAX_BYTES, until)
                .call(
                        request,
                        (messages, response) ->
                                new Streamed(RangePieces.read(operations.namespace(), messages), response.endpoint()));
    }

    /**
     * Checks that the entries come from the client's cluster (C10), which only the last message of a stream would say.
     * The same endpoint has to return the newest of them with {@code Range}: a copy of the cluster differs there first.
     */
    private Steps<Optional<Get.Result>> confirm(Streamed streamed) {
        RangePieces pieces = streamed.pieces();
        if (pieces.entries().isEmpty()) {
            return Steps.done(Optional.empty());
        }
        KeyValue newest = Collections.max(pieces.entries(), Comparator.comparingLong(KeyValue::modRevision));
        ApiCall<Get.Result> read = operations.get(ScanGets.withRange(rest, KeyRange.key(newest.keyBytes())));
        return new ApiCall<>(read.request(), (request, response) -> {
            Get.Result found = read.reader().read(request, response);
            String cluster = found.header().clusterId();
            boolean isConfirmed = response.endpoint().equals(streamed.endpoint())
                    && found.entries().equals(List.of(newest))
                    && pieces.header().stream()
                            .allMatch(last -> last.clusterId().equals(cluster));
            return isConfirmed
                    ? Optional.of(
                            new Get.Result(found.header(), pieces.entries(), count, pieces.hasMore(), rest.revision()))
                    : Optional.empty();
        });
    }
}
