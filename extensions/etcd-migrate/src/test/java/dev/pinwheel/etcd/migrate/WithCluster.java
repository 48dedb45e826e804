package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;

/** Starts an embedded cluster for each test, with a v2 client and a v3 client. */
abstract class WithCluster {
    static final Duration LIMIT = Duration.ofSeconds(30);
    static final Duration HOUR = Duration.ofHours(1);
    static final String STATE = "pinwheel/migrate-v2/state:/app/";

    private final AtomicLong secondsSkipped = new AtomicLong();
    final EmbeddedEtcd etcd = EmbeddedEtcd.builder()
            .members(1)
            .clock(() -> Instant.now().plusSeconds(secondsSkipped.get()))
            .start();
    final EtcdV2Client v2 = EtcdV2Client.builder()
            .endpoints(etcd.endpoints())
            .responseTimeout(LIMIT)
            .livenessProbeAfter(Duration.ZERO)
            .build();
    final EtcdClient v3 = EtcdClient.builder()
            .endpoints(etcd.endpoints())
            .deadline(LIMIT)
            .responseTimeout(LIMIT)
            .livenessProbeAfter(Duration.ZERO)
            .build();
    final KeysApi keys = v2.keys();
    final Kv kv = v3.kv();
    final MigrationPlan plan = V2Migration.from(v2, "/app").to(v3);
    private final List<V2Migration> copies = new ArrayList<>();

    @AfterEach
    void close() {
        copies.forEach(V2Migration::close);
        v2.close();
        v3.close();
        etcd.close();
        eventually(() -> assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("pinwheel-migrate")));
    }

    /** Starts a migration, and waits until it has copied the initial snapshot and is following changes. */
    V2Migration follow(MigrationPlan chosen) {
        V2Migration copy = chosen.start();
        copies.add(copy);
        eventually(() -> {
            copy.followFor(Duration.ZERO);
            assertThat(copy.progress().isFollowing()).isTrue();
        });
        return copy;
    }

    /** Advances the cluster's clock, so that keys and leases expire. */
    void skip(Duration time) {
        secondsSkipped.addAndGet(time.toSeconds());
        etcd.expireDue();
    }

    Command run(String... options) {
        return new Command(etcd.endpoints().get(0), options);
    }

    /** Writes entries such as "a=1" under /app in v2. */
    void set(String... entries) {
        Stream.of(entries).map(entry -> entry.split("=", 2)).forEach(entry -> keys.set("/app/" + entry[0], entry[1]));
    }

    void setMany(int count, String directory) {
        IntStream.range(0, count).forEach(i -> set(directory + "/" + i + "=" + i));
    }

    List<String> inV3() {
        return kv.scan(Get.prefix("/app/")).stream()
                .map(key -> key.key().substring("/app/".length()) + "=" + key.value())
                .toList();
    }

    void awaitInV3(String... entries) {
        eventually(() -> assertThat(inV3()).containsExactlyInAnyOrder(entries));
    }

    /** Returns a plan whose v3 transactions go to this function instead of the cluster. */
    MigrationPlan committingWith(Function<Txn, Txn.Result> commit) {
        Kv intercepted = replace(Kv.class, kv, "commit", arguments -> commit.apply((Txn) arguments[0]));
        return V2Migration.from(v2, "/app").to(replace(EtcdClient.class, v3, "kv", _ -> intercepted));
    }

    /** Returns a plan that runs an action before each deletion in v2. */
    MigrationPlan beforeDeleting(Consumer<String> action) {
        return withKeys(replace(KeysApi.class, keys, "delete", arguments -> {
            action.accept((String) arguments[0]);
            return keys.delete((String) arguments[0], (DeleteOptions) arguments[1]);
        }));
    }

    /** Returns a plan whose v2 client uses the given {@link KeysApi}. */
    MigrationPlan withKeys(KeysApi intercepted) {
        return V2Migration.from(replace(EtcdV2Client.class, v2, "keys", _ -> intercepted), "/app")
                .to(v3);
    }

    static void assertRefused(ThrowingCallable step, String reason) {
        assertThatThrownBy(step).isInstanceOf(MigrationException.class).hasMessageContaining(reason);
    }

    static void eventually(Runnable assertion) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(LIMIT)
                .untilAsserted(assertion::run);
    }

    static <T> T replace(Class<T> type, T real, String name, Function<Object[], Object> replacement) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals(name)
                                ? replacement.apply(arguments)
                                : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }
}
