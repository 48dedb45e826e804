package dev.pinwheel.etcd.tests.simulation.world;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the effects of environment profiles with raw requests instead of a client. */
class EnvironmentProfileTest {
    private static final String SERVED = "message status 0";
    private static final String DENIED = "status 7 etcdserver: permission denied";
    private static final String EXPIRED = "status 16 etcdserver: invalid auth token";
    private static final Content OWN_KEY = request -> request.text(1, "app/key");

    @Test
    void leastRights_coverOnlyOwnKeysAndTheirLeases() {
        on(Set.of(EnvironmentProfile.LEAST_RIGHTS), world -> {
            String token = logIn(world);
            world.cluster().execute(new LeaseGrant(7, 60));
            world.cluster().execute(new Put(Bytes.utf8("other"), Bytes.EMPTY, 7, false, false, false));

            assertThat(call(world, 0, token, "KV/Put", OWN_KEY)).isEqualTo(SERVED);
            assertThat(call(
                            world,
                            0,
                            token,
                            "KV/Range",
                            get -> get.text(1, "app/").text(2, "app1")))
                    .isEqualTo(DENIED);
            assertThat(call(
                            world,
                            0,
                            token,
                            "KV/Put",
                            put -> put.text(1, "app/key").number(3, 7)))
                    .isEqualTo(DENIED);
            assertThat(call(world, 0, token, "Lease/LeaseRevoke", revoke -> revoke.number(1, 7)))
                    .isEqualTo(DENIED);
            world.cluster().setRole("user", false);
            assertThat(call(world, 0, token, "KV/Range", OWN_KEY)).isEqualTo(DENIED);
            world.cluster().setRole("user", true);
            assertThat(call(world, 0, token, "KV/Range", OWN_KEY)).isEqualTo(SERVED);
        });
    }

    @Test
    void read_withoutQuorum_isNotRefusedForItsToken() {
        on(Set.of(EnvironmentProfile.LEAST_RIGHTS), world -> {
            world.cluster().cutOff(0);

            assertThat(call(world, 0, "unknown", "KV/Range", OWN_KEY)).isEmpty();
        });
    }

    @Test
    void simpleToken_expiresWhereItIsNotUsed() {
        on(Set.of(EnvironmentProfile.SIMPLE_TOKENS), world -> {
            String token = logIn(world);
            for (int i = 0; i < 5; i++) {
                world.sleep(ofSeconds(2));
                assertThat(call(world, 0, token, "KV/Range", OWN_KEY)).isEqualTo(SERVED);
            }
            assertThat(call(world, 1, token, "KV/Range", OWN_KEY)).isEqualTo(EXPIRED);
        });
    }

    @Test
    void signedToken_endsWithTimeAndWithAnyRole() {
        on(Set.of(EnvironmentProfile.SIGNED_TOKENS), world -> {
            String first = logIn(world);
            world.cluster().setRole("another user", false);
            assertThat(call(world, 0, first, "KV/Range", OWN_KEY)).endsWith("revision of auth store is old");

            String second = logIn(world);
            world.sleep(ofSeconds(7));
            assertThat(call(world, 1, second, "KV/Range", OWN_KEY)).isEqualTo(SERVED);
            world.sleep(ofSeconds(1));
            assertThat(call(world, 1, second, "KV/Range", OWN_KEY)).isEqualTo(EXPIRED);
        });
    }

    @Test
    void slowLogin_waitsForThoseThatWereGivenUp() {
        on(Set.of(EnvironmentProfile.SLOW_LOGINS), world -> {
            for (int i = 0; i < 9; i++) {
                RawCall.unary(world, 0, "Auth/Authenticate", login -> login.text(1, "user"));
            }
            world.sleep(ofMillis(10));
            world.network().resetConnections("raw");
            RawCall last = RawCall.unary(world, 0, "Auth/Authenticate", login -> login.text(1, "user"));

            assertEndsBetween(world, last, ofMillis(7_980), ofSeconds(8));
        });
    }

    @ParameterizedTest
    @CsvSource({"DISTANT, 40, 85", "SLOW_RESPONSES, 300, 605"})
    void roundTrip_takesTheTimeOfTheProfile(EnvironmentProfile profile, long minMillis, long maxMillis) {
        on(
                Set.of(profile),
                world -> assertEndsBetween(world, RawCall.put(world, 0), ofMillis(minMillis), ofMillis(maxMillis)));
    }

    @Test
    void narrowLink_holdsUpWhatFollowsALargeRequest() {
        on(Set.of(EnvironmentProfile.NARROW_LINKS), world -> {
            Duration upload = world.network().timeOfAByte().multipliedBy(1_000_000);
            Transport transport = RawCall.transport(world);
            RawCall.unary(transport, 0, "KV/Put", put -> put.text(1, "large").text(2, " ".repeat(1_000_000)));

            assertThat(upload).isBetween(ofMillis(160), ofMillis(2_667));
            assertEndsBetween(world, RawCall.put(transport, 0, Route.DEFAULT), upload, upload.plusMillis(10));
        });
    }

    @Test
    void narrowLink_deliversALargeResponseInPieces() {
        on(Set.of(EnvironmentProfile.NARROW_LINKS), world -> {
            Duration download = world.network().timeOfAByte().multipliedBy(200_000);
            world.cluster().put("app/key", " ".repeat(200_000));
            world.sleep(ofMillis(10));
            RawCall get = RawCall.unary(world, 0, "KV/Range", OWN_KEY);

            world.sleep(download.dividedBy(2));
            assertThat(get.outcome()).isEqualTo("part");
            world.sleep(download.dividedBy(2).plusMillis(10));
            assertThat(get.outcome()).isEqualTo(SERVED);
        });
    }

    @Test
    void longElection_takesFiveToTenSeconds() {
        on(Set.of(EnvironmentProfile.LONG_ELECTIONS), world -> {
            world.cluster().stop(world.cluster().leader().orElseThrow());

            world.sleep(ofSeconds(5));
            assertThat(world.cluster().leader()).isEmpty();
            world.sleep(ofSeconds(5));
            assertThat(world.cluster().leader()).isPresent();
        });
    }

    private static void on(Set<EnvironmentProfile> profiles, World.Scenario scenario) {
        World.run(WorldOptions.of(1).withProfiles(profiles), scenario);
    }

    private static String logIn(World world) {
        RawCall login = RawCall.unary(world, 0, "Auth/Authenticate", request -> request.text(1, "user"));
        world.sleep(ofMillis(10));
        return login.messages().get(0).text(2);
    }

    private static String call(World world, int member, String token, String method, Content message) {
        RawCall call = RawCall.withToken(world, member, token, method, message);
        world.sleep(ofMillis(10));
        return call.outcome();
    }

    private static void assertEndsBetween(World world, RawCall call, Duration earliest, Duration latest) {
        world.sleep(earliest);
        assertThat(call.outcome()).isEmpty();
        world.sleep(latest.minus(earliest));
        assertThat(call.outcome()).isEqualTo(SERVED);
    }
}
