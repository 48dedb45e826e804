package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.RawGrpc;
import dev.pinwheel.etcd.internal.v3.wire.KvRequests;
import dev.pinwheel.etcd.internal.v3.wire.KvResponses;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The calls that {@link KvLoad} measures, implemented either with Pinwheel or directly on an HTTP library. */
interface KvCalls extends WatchLoad.Client, AutoCloseable {
    /** Performs the read and returns the number of keys found. */
    int get(Get get) throws IOException;

    /** Returns the asynchronous API, which is used for gets and plain puts. */
    default AsyncKv async() {
        throw new IllegalStateException(
                "the bare HTTP stacks have no futures; give --variant jdk, apache, okhttp or jetty");
    }

    /** Performs an exactly-once put. */
    default void putOnce(String key, String value) {
        throw new IllegalStateException(
                "the bare HTTP stacks cannot write exactly once; give --variant jdk, apache, okhttp or jetty");
    }

    /** Performs an exactly-once put that may be batched into one transaction with other threads' puts. */
    default void putJoined(String key, String value) {
        putOnce(key, value);
    }

    default void snapshot(Path file) {
        throw new IllegalStateException(
                "the bare HTTP stacks cannot save snapshots. Use --variant jdk, apache, okhttp or jetty");
    }

    default Lock lock(String name) {
        throw new IllegalStateException(
                "the bare HTTP stacks have no locks; give --variant jdk, apache, okhttp or jetty");
    }

    default Lock readWriteLock(String name, boolean isWriter) {
        return lock(name);
    }

    @Override
    default void watch(String key, Runnable whenEvent) {
        throw new IllegalStateException(
                "the bare HTTP stacks cannot watch; give --variant jdk, apache, okhttp or jetty");
    }

    @Override
    default void putLeased(String key, String value, Duration ttl) {
        throw new IllegalStateException(
                "the bare HTTP stacks keep no leases; give --variant jdk, apache, okhttp or jetty");
    }

    @Override
    void close();

    /** Makes the calls with Pinwheel. */
    record Pinwheel(EtcdClient client, Kv kv, AsyncKv async, Kv once, Kv joined, List<Lease> leases)
            implements KvCalls {
        static Pinwheel connect(ClientSetup setup, String transport) {
            EtcdClient client = setup.connect(transport);
            return new Pinwheel(
                    client,
                    setup.isJoined() ? client.kv().joined() : client.kv(),
                    setup.isJoined()
                            ? client.async().kv().joined()
                            : client.async().kv(),
                    client.kv().exactlyOnce(),
                    client.kv().exactlyOnce().joined(),
                    new ArrayList<>());
        }

        @Override
        public int get(Get get) {
            return kv.get(get).entries().size();
        }

        @Override
        public void put(String key, String value) {
            kv.put(key, value);
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The watch runs until the client closes.
        public void watch(String key, Runnable whenEvent) {
            // Read the start position now. fromNow() would read it in the background, and could miss the next put.
            WatchOptions fromHere =
                    WatchOptions.from(client.kv().get(Get.key(key)).position());
            client.async().kv().watch(KeyRange.key(key), fromHere, event -> whenEvent.run());
        }

        @Override
        public void putLeased(String key, String value, Duration ttl) {
            Lease lease = client.leases().grant(ttl);
            leases.add(lease); // Keep a reference, so that the client doesn't report the lease as leaked.
            client.kv().put(Put.of(key, value).withLease(lease));
        }

        @Override
        public void putOnce(String key, String value) {
            once.put(key, value);
        }

        @Override
        public void putJoined(String key, String value) {
            joined.put(key, value);
        }

        @Override
        public void snapshot(Path file) {
            client.maintenance().snapshot(file);
        }

        @Override
        public Lock lock(String name) {
            return client.locks().acquire(name);
        }

        @Override
        public Lock readWriteLock(String name, boolean isWriter) {
            EtcdReadWriteLock lock = Recipes.of(client).readWriteLock(name);
            return isWriter ? lock.acquireWrite() : lock.acquireRead();
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /** Makes the calls directly with an HTTP library, using Pinwheel only to encode and decode messages. */
    record Raw(RawGrpc grpc) implements KvCalls {
        private static final int PREFIX = 5;
        private static final KvRequests REQUESTS = new KvRequests(Namespace.NONE);
        private static final KvResponses RESPONSES = new KvResponses(Namespace.NONE);

        @Override
        public int get(Get get) throws IOException {
            byte[] body = grpc.call("/etcdserverpb.KV/Range", REQUESTS.get(get));
            try {
                return RESPONSES.get(get, body, PREFIX).entries().size();
            } catch (MalformedMessageException malformed) {
                throw new IOException(malformed);
            }
        }

        @Override
        public void put(String key, String value) throws IOException {
            byte[] body = grpc.call("/etcdserverpb.KV/Put", REQUESTS.put(Put.of(key, value)));
            try {
                RESPONSES.put(Arrays.copyOfRange(body, PREFIX, body.length));
            } catch (MalformedMessageException malformed) {
                throw new IOException(malformed);
            }
        }

        @Override
        public void close() {
            grpc.close();
        }
    }
}
