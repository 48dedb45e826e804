package dev.pinwheel.etcd.tests.scenarios.locks;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.tests.scenarios.HoldScenarios;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A close cancels the calls that are waiting. Only a later call is a programming error (L12.4). */
class ClosingWithWaitersTest extends HoldScenarios {
    private static final Put KEY = Put.of("it", "me");

    @ParameterizedTest
    @EnumSource
    void acquisition_whenTheClientCloses_isCancelled(Kind kind) {
        run((world, client) -> {
            world.keep(kind.acquire(world.client("b")));
            List<String> keysOfHolder = keysOf(world);
            Runnable acquisition = () -> kind.acquire(client);
            CompletableFuture<?> waiting = startWaiting(world, acquisition);

            client.close();

            assertCancelled(world, waiting);
            assertThatIllegalStateException().isThrownBy(acquisition::run);
            assertThat(keysOf(world)).isEqualTo(keysOfHolder);
        });
    }

    @ParameterizedTest
    @EnumSource
    void acquisition_whoseKeyOutlivesTheClient_isInDoubt(Kind kind) {
        run((world, client) -> {
            world.keep(kind.acquire(world.client("b")));
            CompletableFuture<?> waiting = startWaiting(world, () -> kind.acquire(client));
            int keys = keysOf(world).size();
            world.network().cutOff("a");

            client.close();

            // A waiting claim has no key.
            Outcome expected = kind == Kind.EXCLUSIVE_KEY ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
            assertThat(assertCancelled(world, waiting).outcome()).isEqualTo(expected);
            assertThat(keysOf(world)).hasSize(keys);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void claim_whenOnlyItsSessionCloses_isCancelled(boolean isInOutage) {
        run((world, client) -> {
            world.keep(Kind.EXCLUSIVE_KEY.acquire(world.client("b")));
            Session session = client.leases().openSession(TTL);
            if (isInOutage) {
                loseLease(world, session);
            }
            Runnable claim = () -> world.keep(session.claim(KEY));
            CompletableFuture<?> waiting = startWaiting(world, claim);

            session.close();

            assertThat(assertCancelled(world, waiting).outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThatIllegalStateException().isThrownBy(claim::run);
        });
    }

    @Test
    void register_thatWaitsForItsSessionsLease_isCancelled() {
        run((world, client) -> {
            Session session = client.leases().openSession(TTL);
            loseLease(world, session);
            Runnable registration = () -> session.register(KEY);
            CompletableFuture<?> waiting = startWaiting(world, registration);

            client.close();

            assertCancelled(world, waiting);
            assertThatIllegalStateException().isThrownBy(registration::run);
        });
    }

    @Test
    void lead_asLeaderAndAsCandidate_isCancelled() {
        run((world, client) -> {
            Runnable lead = () -> client.elections().lead("it", "me", _ -> {
                var _ = client.locks().acquire("taken"); // Blocks until the job is interrupted.
            });
            world.keep(world.client("b").locks().acquire("taken"));
            CompletableFuture<?> leader = startWaiting(world, lead);
            CompletableFuture<?> candidate = startWaiting(world, lead);

            client.close();

            assertThat(assertCancelled(world, leader).outcome()).isEqualTo(Outcome.UNKNOWN);
            assertCancelled(world, candidate);
            assertThatIllegalStateException().isThrownBy(lead::run);
        });
    }

    @Test
    void reentrantLock_contenderAndThreadBehindIt_areCancelled() {
        run((world, client) -> {
            world.keep(Kind.LOCK.acquire(world.client("b")));
            Lock lock = Recipes.of(client).reentrantLock("it");
            CompletableFuture<?> contender = startWaiting(world, lock::lock);
            CompletableFuture<?> behind = startWaiting(world, lock::lock);

            client.close();

            assertCancelled(world, contender);
            assertCancelled(world, behind);
            assertThatIllegalStateException().isThrownBy(lock::lock);
        });
    }

    @Test
    void asyncCall_afterTheClose_isAProgrammingError() {
        run((world, client) -> {
            client.close();

            CompletableFuture<?> later = client.async().call(etcd -> etcd.kv().get("it"));

            assertThat(world.await(later, ofSeconds(1))).isTrue();
            assertThat(later.exceptionNow()).isInstanceOf(IllegalStateException.class);
        });
    }

    @Test
    void asyncCall_thatUsesAnotherClosedClient_failsWithThatException() {
        run((world, client) -> {
            EtcdClient other = world.client("b");
            other.close();

            CompletableFuture<?> call = client.async().call(_ -> {
                world.sleep(ofSeconds(1));
                return other.kv().get("it");
            });

            assertThat(world.await(call, ofSeconds(2))).isTrue();
            assertThat(call.exceptionNow()).isInstanceOf(IllegalStateException.class);
        });
    }

    private static void loseLease(World world, Session session) {
        world.network().cutOff("a");
        world.sleep(TTL);
        assertThat(session.state()).isEqualTo(Session.State.LOST);
    }

    private static CompletableFuture<?> startWaiting(World world, Runnable call) {
        CompletableFuture<?> result = world.spawn("a", () -> {
                    call.run();
                    return true;
                })
                .result();
        world.sleep(ofSeconds(1));
        assertThat(result).isNotDone();
        return result;
    }

    private static CallCancelledException assertCancelled(World world, CompletableFuture<?> call) {
        assertThat(world.await(call, ofSeconds(1))).isTrue();
        assertThat(call.exceptionNow())
                .isInstanceOf(CallCancelledException.class)
                .hasMessageContaining("closed");
        return (CallCancelledException) call.exceptionNow();
    }
}
