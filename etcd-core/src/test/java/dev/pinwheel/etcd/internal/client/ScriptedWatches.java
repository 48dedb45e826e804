package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;

/** Plays the member on a stream of watches. */
final class ScriptedWatches {
    private ScriptedWatches() {}

    /** Builds a client that waits for the member's version even on a busy machine. */
    static EtcdClient.Builder patient(ScriptedEtcd etcd) {
        return etcd.builder().responseTimeout(Duration.ofSeconds(30));
    }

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
