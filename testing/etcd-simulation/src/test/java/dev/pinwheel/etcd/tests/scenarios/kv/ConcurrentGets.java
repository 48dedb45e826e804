package dev.pinwheel.etcd.tests.scenarios.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Starts enough gets at once for the client to batch them, and waits for their results. */
final class ConcurrentGets {
    static final Duration LIMIT = Duration.ofSeconds(30);
    static final int MANY = 64;

    private ConcurrentGets() {}

    /** Returns a client that has had enough concurrent gets to start batching. */
    static EtcdClient busyClient(World world, Consumer<EtcdClient.Builder> settings) {
        EtcdClient client = world.client("client", settings);
        client.kv().put("first", "1");
        IntStream.range(0, 5).forEach(_ -> results(world, gets(client)));
        return client;
    }

    static int batches(World world) {
        return (int) world.requests().stream()
                .filter(request -> request.method().equals("KV/Txn") && !request.isProbe())
                .count();
    }

    static List<CompletableFuture<Get.Result>> gets(EtcdClient client) {
        return start(MANY, i -> client.async().kv().get(Get.key("k" + i)));
    }

    static <T> List<CompletableFuture<T>> start(int count, IntFunction<CompletableFuture<T>> call) {
        return IntStream.range(0, count).mapToObj(call).toList();
    }

    static <T> List<T> results(World world, List<CompletableFuture<T>> calls) {
        calls.forEach(call -> assertThat(failure(world, call)).isEmpty());
        return calls.stream().map(CompletableFuture::join).toList();
    }

    static Optional<Throwable> failure(World world, CompletableFuture<?> call) {
        assertThat(world.await(call, LIMIT)).isTrue();
        return call.handle((_, failure) -> Optional.ofNullable(failure)).join();
    }
}
