package dev.pinwheel.etcd.tests.scenarios.leases;

import static dev.pinwheel.etcd.tests.scenarios.HoldScenarios.keysOf;
import static dev.pinwheel.etcd.tests.scenarios.Timing.ONE_MEMBER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lease.Session;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a long outage, a registered key moves to a new lease before its lost lease is revoked (L8.6). */
class MovingRegistrationsTest {
    private static final Duration TTL = ofSeconds(30);

    /** Long enough for the client's backoff, but too short for the restarted TTL to run out. */
    private static final Duration RECOVERY = ofSeconds(10);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void registration_afterALongOutage_isNeverDeleted(boolean isInSession) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = world.client("a");
            register(world, client, isInSession);
            KeyValue before = client.kv().get("it").orElseThrow();
            outlastTheTtl(world);
            world.requestFaults(
                    request -> request.method().equals("Lease/LeaseGrant") ? RequestFault.NOT_SENT : RequestFault.NONE);

            world.cluster().start(0);
            world.sleep(RECOVERY);
            world.requestFaults(_ -> RequestFault.NONE);
            world.sleep(RECOVERY);

            KeyValue after = client.kv().get("it").orElseThrow();
            assertThat(after.createRevision()).isEqualTo(before.createRevision());
            assertThat(after.leaseId()).isNotEqualTo(before.leaseId());
            assertThat(client.leases().list()).containsExactly(after.leaseId());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void registration_closedDuringTheOutage_isDeletedAfterIt(boolean isInSession) {
        World.run(ONE_MEMBER, world -> {
            Registration registration = register(world, world.client("a"), isInSession);
            outlastTheTtl(world);
            registration.close();

            world.cluster().start(0);
            world.sleep(RECOVERY);

            assertThat(keysOf(world)).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void registration_whoseNewLeaseIsRefused_revokesTheOldOne(boolean isInSession) {
        World.run(ONE_MEMBER, world -> {
            register(world, world.client("a"), isInSession);
            world.cluster().fillDisk(true);
            outlastTheTtl(world);

            world.cluster().start(0);
            world.sleep(RECOVERY);

            assertThat(world.commitLog().leases()).isEmpty();
        });
    }

    @Test
    void registration_whoseRewriteIsRefused_revokesTheOldLease() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = world.client("a");
            register(world, client, false);
            outlastTheTtl(world);
            world.requestFaults(request -> {
                if (request.method().equals("KV/Txn")) {
                    world.cluster().fillDisk(true);
                }
                return RequestFault.NONE;
            });

            world.cluster().start(0);
            world.sleep(RECOVERY);

            assertThat(keysOf(world)).isEmpty();
        });
    }

    @Test
    void session_afterALongOutage_freesItsExclusiveKey() {
        World.run(ONE_MEMBER, world -> {
            Session session = world.keep(world.client("a").leases().openSession(TTL));
            world.keep(session.register(Put.of("stays", "up")));
            world.keep(session.claim(Put.of("owner", "me")));
            outlastTheTtl(world);

            world.cluster().start(0);
            world.sleep(RECOVERY);

            assertThat(keysOf(world)).singleElement().asString().contains("stays");
        });
    }

    private static Registration register(World world, EtcdClient client, boolean isInSession) {
        Put put = Put.of("it", "up");
        return world.keep(
                isInSession
                        ? client.leases().openSession(TTL).register(put)
                        : client.leases().register(put, TTL));
    }

    private static void outlastTheTtl(World world) {
        world.cluster().stop(0);
        world.sleep(TTL.plusSeconds(5));
    }
}
