package dev.pinwheel.etcd.tests.threads;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Sequence;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The scenarios of {@link PinnedCallersTest}. They need a JVM with a single carrier thread. */
record PinnedCallers(String transport, EmbeddedEtcd cluster, Tls tls) {
    private static final int TIMEOUT_SECONDS = 30;
    private static final int VIRTUAL_CALLERS = 24;
    private static final int PLATFORM_CALLERS = 4;
    private static final int CLIENTS = 3;
    private static final Duration TIME_PER_CLIENT = Duration.ofMillis(400);

    public static void main(String[] arguments) throws Exception {
        CertificateAuthority authority = CertificateAuthority.create();
        ServerTls tls = new ServerTls(
                authority.serverContext(authority.issue(CertificateSpec.server("127.0.0.1"))),
                ServerTls.ClientAuth.NONE);
        // Nothing is closed after a failure, because a client with a starved thread may not be able to close.
        EmbeddedEtcd cluster = EmbeddedEtcd.builder().tls(tls).start();
        new PinnedCallers(arguments[0], cluster, Tls.of(authority.clientContext(), authority.trustManager())).run();
        cluster.close();
    }

    private void run() throws Exception {
        checkPermit(
                configure(EtcdClient.builder()).maxConcurrentCalls(1).build(),
                client -> client.kv().put("a", "1"));
        checkLocks(
                () -> configure(EtcdClient.builder()).build(),
                client -> List.of(
                        () -> client.kv().put("a", "1"),
                        () -> client.kv().joined().get("a"),
                        () -> burst(() -> client.async().kv().joined().get("a")),
                        () -> client.async().kv().get("a").cancel(true),
                        () -> client.kv().watch(KeyRange.key("b")).close()));
        checkSequence();
        if (transport.equals("jdk")) {
            return; // It supports only v3.
        }
        checkPermit(
                configure(EtcdV2Client.builder()).maxConcurrentCalls(1).build(),
                client -> client.keys().set("/a", "1"));
        if (transport.equals("okhttp")) {
            OkHttpTransportFactory intercepted = new OkHttpTransportFactory()
                    .customize(http -> http.addInterceptor(chain -> chain.proceed(chain.request())));
            checkPermit(
                    configure(EtcdClient.builder())
                            .transport(intercepted)
                            .maxConcurrentCalls(1)
                            .build(),
                    client -> client.kv().put("a", "1"));
            // Its Javadoc recommends virtual threads for v2, so a blocking call must not need the transport's threads.
            checkPermit(
                    configure(EtcdV2Client.builder())
                            .maxConcurrentCalls(1)
                            .transportOptions(options -> options.threads(Virtual.threads()))
                            .build(),
                    client -> client.keys().set("/a", "1"));
        }
        checkLocks(
                () -> configure(EtcdV2Client.builder()).build(),
                client -> List.of(
                        () -> client.keys().set("/a", "1"),
                        () -> client.async().keys().set("/a", "1").join(),
                        () -> client.async().keys().get("/a").cancel(true)));
    }

    private <B extends ClientBuilder<B, ?>> B configure(B builder) {
        return Timeouts.steady(builder)
                .transport(transport)
                .transportOptions(options -> options.connectTimeout(Duration.ofSeconds(TIMEOUT_SECONDS)))
                .endpoints(cluster.endpoints())
                .tls(tls);
    }

    private static void burst(Supplier<CompletableFuture<?>> call) {
        Stream.generate(call).limit(100).toList().forEach(CompletableFuture::join);
    }

    private <C extends AutoCloseable> void checkPermit(C client, Consumer<C> call) throws Exception {
        call.accept(client);
        checkPinnedBehindUnpinned(() -> call.accept(client));
        client.close();
    }

    private void checkSequence() throws InterruptedException {
        EtcdClient client = configure(EtcdClient.builder()).build();
        Sequence sequence = Recipes.of(client).sequence("ids", 10);
        List<Long> numbers = new CopyOnWriteArrayList<>();

        checkPinnedBehindUnpinned(() -> numbers.add(sequence.next()));

        assertThat(numbers).containsExactlyInAnyOrder(1L, 2L);
        assertThat(sequence.next()).isEqualTo(3);
        client.close();
    }

    /** While a virtual thread's call is in flight, a pinned thread takes the only carrier and makes the same call. */
    private void checkPinnedBehindUnpinned(Runnable call) throws InterruptedException {
        cluster.members().get(0).pause();
        CountDownLatch firstRuns = new CountDownLatch(1);
        CountDownLatch isPinned = new CountDownLatch(1);
        CompletableFuture<Void> first = Virtual.run(() -> {
            firstRuns.countDown();
            call.run();
        });
        firstRuns.await();
        CompletableFuture<Void> pinned = Virtual.run(() -> Virtual.pinned(() -> {
            isPinned.countDown();
            call.run();
        }));
        isPinned.await();
        cluster.members().get(0).resume();

        assertThat(CompletableFuture.allOf(first, pinned)).as("both calls").succeedsWithin(TIMEOUT_SECONDS, SECONDS);
    }

    /**
     * Lets virtual and platform threads compete. A deadlock is rare, so this looks for its precondition instead: a
     * virtual thread that has given up its carrier at a lock. Some locks are only contended while a client connects.
     */
    private static <C extends AutoCloseable> void checkLocks(Supplier<C> clients, Function<C, List<Runnable>> callsOf)
            throws Exception {
        for (int round = 0; round < CLIENTS; round++) {
            C client = clients.get();
            List<Runnable> calls = callsOf.apply(client);
            List<Thread> virtual = new CopyOnWriteArrayList<>();
            List<CompletableFuture<?>> callers = new ArrayList<>();
            for (int i = 0; i < PLATFORM_CALLERS; i++) {
                callers.add(
                        CompletableFuture.runAsync(() -> repeat(calls, () -> {}), task -> new Thread(task).start()));
            }
            for (int i = 0; i < VIRTUAL_CALLERS; i++) {
                callers.add(Virtual.run(() -> {
                    virtual.add(Thread.currentThread());
                    repeat(calls, () -> virtual.forEach(PinnedCallers::assertNotAtLock));
                }));
            }
            CompletableFuture.allOf(callers.toArray(CompletableFuture<?>[]::new))
                    .get(TIMEOUT_SECONDS, SECONDS);
            client.close();
        }
    }

    private static void repeat(List<Runnable> calls, Runnable check) {
        long start = System.nanoTime();
        do {
            for (Runnable call : calls) {
                check.run();
                call.run();
            }
        } while (System.nanoTime() - start < TIME_PER_CLIENT.toNanos());
    }

    private static void assertNotAtLock(Thread thread) {
        if (LockSupport.getBlocker(thread) instanceof AbstractQueuedSynchronizer) {
            AssertionError failure = new AssertionError("a virtual thread has parked at a lock");
            failure.setStackTrace(thread.getStackTrace());
            throw failure;
        }
    }
}
