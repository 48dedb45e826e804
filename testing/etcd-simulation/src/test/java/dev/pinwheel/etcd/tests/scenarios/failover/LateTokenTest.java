package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests a client whose auth token expires 20 s before its {@code tokenFrom} supplier has a new one (K4.11, V5.9). */
class LateTokenTest {
    private static final WorldOptions OPTIONS = WorldOptions.of(1).withLogin(true);
    private static final Duration DELAY = ofSeconds(20);

    private final AtomicReference<String> token = new AtomicReference<>("never valid");

    @Test
    void mirror_whoseStreamStaysOpen_goesOn() {
        World.run(OPTIONS, world -> {
            Mirror mirror = world.keep(connect(world).kv().mirror(KeyRange.key("key")));
            world.sleep(ofSeconds(1));

            expire(world);
            world.sleep(DELAY);
            world.cluster().put("key", "value");
            world.sleep(ofSeconds(1));

            assertThat(mirror.get("key")).isPresent();
        });
    }

    @Test
    void lead_standsForElectionAgain() {
        World.run(OPTIONS, world -> {
            EtcdClient client = connect(world);
            AtomicInteger terms = new AtomicInteger();
            world.spawn("client", () -> {
                client.elections().withTtl(ofSeconds(5)).lead("election", "me", leadership -> {
                    if (terms.incrementAndGet() == 1) {
                        world.awaitUntil(() -> !leadership.isHeld(), DELAY);
                    }
                });
                return true;
            });
            world.sleep(ofSeconds(1));

            expire(world);
            world.sleep(DELAY.plusSeconds(10));

            assertThat(terms).hasValue(2);
        });
    }

    @Test
    void claim_waitsForTheNewToken() {
        World.run(OPTIONS, world -> {
            Session session = world.keep(connect(world).leases().openSession(ofMinutes(5)));
            expire(world);

            try (Lock key = session.claim(Put.of("key", "mine"))) {
                assertThat(key.isHeld()).isTrue();
            }
        });
    }

    @Test
    void acquire_waitsForTheNewToken() {
        World.run(OPTIONS, world -> {
            EtcdClient client = connect(world);
            expire(world);

            try (Lock lock = client.locks().acquire("job")) {
                assertThat(lock.isHeld()).isTrue();
            }
        });
    }

    @Test
    void timedTryAndPlainCall_failAtOnce() {
        World.run(OPTIONS, world -> {
            EtcdClient client = connect(world);
            expire(world);
            Duration start = world.now();

            assertWrongPassword(() -> world.keep(client.locks().tryAcquire("job", ofMinutes(1))));
            assertWrongPassword(() -> client.kv().get("key"));

            assertThat(world.now().minus(start)).isLessThan(ofSeconds(1));
        });
    }

    @Test
    void waitWithoutALimit_ifNoTokenWasEverAccepted_fails() {
        World.run(OPTIONS, world -> {
            EtcdClient client = world.client("client", builder -> builder.tokenFrom(token::get));

            assertWrongPassword(() -> world.keep(client.locks().acquire("job")));
        });
    }

    private EtcdClient connect(World world) {
        token.set(world.cluster().issueToken());
        EtcdClient client = world.client("client", builder -> builder.tokenFrom(token::get));
        client.kv().get("key");
        return client;
    }

    private void expire(World world) {
        world.cluster().expireTokens();
        world.after(DELAY, () -> token.set(world.cluster().issueToken()));
    }

    private static void assertWrongPassword(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.WRONG_PASSWORD));
    }
}
