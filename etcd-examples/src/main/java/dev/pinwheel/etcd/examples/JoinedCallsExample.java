package dev.pinwheel.etcd.examples;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An example of docs/programming/keys-and-values.md, word for word; a test compares the two and runs this. */
public final class JoinedCallsExample {
    private JoinedCallsExample() {}

    /** Writes a key for each user, with few requests. */
    public static void markOnline(EtcdClient etcd, List<String> users) {
        // keys-and-values.md begins
        AsyncKv kv = etcd.async().kv().joined(); // For many threads: etcd.kv().joined()
        var puts = users.stream().map(user -> kv.put("online/" + user, "yes")).toList();
        puts.forEach(CompletableFuture::join);
        // keys-and-values.md ends
    }
}
