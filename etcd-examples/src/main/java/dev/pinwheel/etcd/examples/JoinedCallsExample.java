package dev.pinwheel.etcd.examples;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** An example in docs/programming/keys-and-values.md. A test runs it and checks that the page matches. */
public final class JoinedCallsExample {
    private JoinedCallsExample() {}

    /** Writes a hundred keys, batched into a few requests. */
    public static void freeSeats(EtcdClient etcd) {
        // keys-and-values.md begins
        AsyncKv kv = etcd.async().kv().joined(); // For many threads: etcd.kv().joined()
        var puts = IntStream.range(0, 100).mapToObj(i -> kv.put("seats/" + i, "free"));
        puts.toList().forEach(CompletableFuture::join);
        // keys-and-values.md ends
    }
}
