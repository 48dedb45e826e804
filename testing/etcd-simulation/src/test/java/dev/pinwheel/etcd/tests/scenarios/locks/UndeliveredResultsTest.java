package dev.pinwheel.etcd.tests.scenarios.locks;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.scenarios.HoldScenarios;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code async().call} closes a result that keeps a lease alive, if the application never gets it (L5.2). */
class UndeliveredResultsTest extends HoldScenarios {

    enum Result {
        PERMIT,
        OPTIONAL_LOCK,
        LEASE,
        REGISTRATION,
        SESSION;

        Object open(EtcdClient client) {
            return switch (this) {
                case PERMIT -> Kind.PERMIT.acquire(client);
                case OPTIONAL_LOCK -> client.locks().tryAcquire("it", TTL);
                case LEASE -> client.leases().grant(TTL);
                case REGISTRATION -> client.leases().register(Put.of("it", "up"), TTL);
                case SESSION -> client.leases().openSession(TTL);
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void call_cancelledBeforeItReturns_closesItsResult(Result result) {
        run((world, client) -> {
            cancelBeforeReturning(world, client, result::open);

            assertThat(client.clientStats().leases()).isZero();
            assertThat(keysOf(world)).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource
    void call_derivedFutureEndsBeforeTheDelivery_closesItsResult(Result result) {
        World.run(WorldOptions.of(1), world -> {
            Queue<Runnable> callbacks = new ArrayDeque<>();
            EtcdClient client = world.client("a", builder -> builder.callbackExecutor(callbacks::add));
            CompletableFuture<?> derived = client.async().call(result::open).thenApply(String::valueOf);
            world.sleep(ofSeconds(1));
            assertThat(client.clientStats().leases()).isOne();

            derived.cancel(true);
            while (!callbacks.isEmpty()) {
                callbacks.remove().run();
            }
            world.sleep(ofSeconds(1));

            assertThat(client.clientStats().leases()).isZero();
        });
    }

    @ParameterizedTest
    @EnumSource
    void call_cancelledAfterTheDelivery_keepsItsResult(Result result) {
        run((world, client) -> {
            CompletableFuture<?> call = world.keep(client.async().call(result::open));
            world.sleep(ofSeconds(1));

            call.cancel(true);
            world.sleep(ofSeconds(1));

            assertThat(client.clientStats().leases()).isOne();
        });
    }

    @Test
    void call_cancelledWhileTakingOverALease_leavesItsKeysForARetry() {
        run((world, client) -> {
            long id = client.leases().grantOnce(TTL);
            client.kv().put(Put.of("it", "up").withLease(id));

            cancelBeforeReturning(world, client, etcd -> etcd.leases().keepAlive(id));

            assertThat(client.clientStats().leases()).isZero();
            assertThat(keysOf(world)).hasSize(1);
            assertThat(world.keep(client.leases().keepAlive(id)).isAlive()).isTrue();
        });
    }

    @Test
    void call_cancelledWithAnotherResource_leavesItOpen() {
        run((world, client) -> {
            AutoCloseable shared = () -> events.add("closed");

            cancelBeforeReturning(world, client, _ -> shared);

            assertThat(events).isEmpty();
        });
    }

    private static void cancelBeforeReturning(World world, EtcdClient client, Function<EtcdClient, Object> open) {
        CompletableFuture<?> call = client.async().call(etcd -> {
            Object result = world.keep(open.apply(etcd));
            world.sleep(ofHours(1));
            return result;
        });
        world.sleep(ofSeconds(1));
        call.cancel(true);
        world.sleep(ofSeconds(1));
    }
}
