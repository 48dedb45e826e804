package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import java.util.List;

/** Plays the member on a stream of watches. */
final class ScriptedWatches {
    private ScriptedWatches() {}

    /** Waits for the next stream, and for its first request to create a watch. */
    static ScriptedStream requested(ScriptedEtcd etcd) throws InterruptedException {
        ScriptedStream server = etcd.transport().stream();
        next(server);
        return server;
    }

    /** Reads the client's next request, apart from those for progress. */
    static Request next(ScriptedStream server) throws InterruptedException {
        Request next = FakeWatches.request(server.received());
        return next.kind() == Request.Kind.PROGRESS ? next(server) : next;
    }

    /** The key "a" was written at this revision. */
    static byte[] put(long id, long revision) {
        return FakeWatches.puts(id, "a", 1, List.of(revision));
    }
}
