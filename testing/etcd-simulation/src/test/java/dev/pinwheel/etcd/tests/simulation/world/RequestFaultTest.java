package dev.pinwheel.etcd.tests.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests each request fault with raw requests, because a client's retries would hide the fault's effect. */
class RequestFaultTest {

    @ParameterizedTest
    @CsvSource({
        "NONE,                     1, 1, message status 0",
        "NOT_SENT,                 0, 0, CONNECT_FAILED proved",
        "GOAWAY,                   0, 0, UNPROCESSED proved",
        "REFUSED_STREAM,           0, 0, UNPROCESSED",
        "NO_LEADER,                0, 0, status 14 etcdserver: no leader",
        "TOO_MANY_REQUESTS,        0, 0, status 2 etcdserver: too many requests",
        "REQUEST_LOST,             0, 0, CONNECTION_LOST",
        "REQUEST_SWALLOWED,        0, 0, ''",
        "SILENT_BEFORE_REQUEST,    0, 0, ''",
        "TIMEOUT_NOT_APPLIED,      0, 0, status 14 etcdserver: request timed out",
        "MEMBER_STOPS_BEFORE,      0, 0, CONNECTION_LOST",
        "RESPONSE_LOST,            1, 1, CONNECTION_LOST",
        "RESPONSE_SWALLOWED,       1, 1, ''",
        "SILENT_BEFORE_RESPONSE,   1, 1, ''",
        "RESPONSE_LATE,            1, 1, message status 0",
        "RESPONSE_CUT,             1, 1, part CONNECTION_LOST",
        "STATUS_MISSING,           1, 1, HTTP 200",
        "TIMEOUT_APPLIED,          1, 1, status 14 etcdserver: request timed out",
        "NO_SPACE_APPLIED,         1, 1, status 8 etcdserver: mvcc: database space exceeded",
        "BAD_GATEWAY_APPLIED,      1, 1, HTTP 502",
        "REFUSED_AFTER_FORWARDING, 1, 1, UNPROCESSED",
        "MEMBER_STOPS_AFTER,       1, 1, CONNECTION_LOST",
        "REQUEST_LATE,             0, 1, message status 0",
        "LATE_AFTER_RESET,         0, 1, CONNECTION_LOST",
        "LATE_AFTER_TIMEOUT,       0, 1, status 14 etcdserver: request timed out",
        "HELD,                     0, 1, CONNECTION_LOST"
    })
    void put_withRequestFault_isAppliedAndAnsweredAsItSays(
            RequestFault requestFault, int appliedSoon, int appliedInTheEnd, String seen) {
        World.run(WorldOptions.of(1), world -> {
            world.requestFaults(_ -> requestFault);
            RawCall put = RawCall.put(world, 0);

            world.sleep(Duration.ofMillis(9));
            assertThat(world.commitLog().revisions()).hasSize(appliedSoon);
            world.sleep(Duration.ofMinutes(1));
            assertThat(put.outcome()).isEqualTo(seen);
            world.settle();

            assertThat(world.commitLog().revisions())
                    .hasSize(appliedInTheEnd)
                    .allMatch(commit -> commit.cause()
                            .equals(new Cause.Client(world.requests().get(0))));
            assertThat(requestFault.reachesMember()).isEqualTo(appliedInTheEnd == 1);
            assertThat(put.outcome()).isNotEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"NEW_TERM", "MEMBER_CUT_OFF"})
    void put_whileLeaderIsLost_isCommittedOrDropped(RequestFault requestFault) {
        Set<Integer> applied = new HashSet<>();
        for (long seed = 0; seed < 12; seed++) {
            World.run(WorldOptions.of(seed), world -> {
                world.requestFaults(_ -> requestFault);
                RawCall put = RawCall.put(world, world.cluster().leader().orElseThrow());
                world.sleep(Duration.ofMinutes(1));

                int writes = world.commitLog().revisions().size();
                assertThat(put.outcome())
                        .startsWith(writes == 0 ? "status 14 etcdserver: request timed out" : "")
                        .isNotEmpty();
                applied.add(writes);
            });
        }
        assertThat(applied).containsExactlyInAnyOrder(0, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"RESPONSE_LATE", "MEMBER_FREEZES"})
    void put_withDelay_isAnsweredLate(RequestFault requestFault) {
        World.run(WorldOptions.of(1).withMembers(1), world -> {
            world.requestFaults(_ -> requestFault);
            RawCall put = RawCall.put(world, 0);

            world.sleep(Duration.ofMillis(9));
            assertThat(put.outcome()).isEmpty();
            world.sleep(Duration.ofMinutes(1));
            assertThat(put.outcome()).isEqualTo("message status 0");
        });
    }

    @ParameterizedTest
    @CsvSource({"SILENT_BEFORE_REQUEST, ''", "REQUEST_SWALLOWED, message status 0", "GOAWAY, message status 0"})
    void nextPut_afterRequestFault_hangsOnlyOnSilentConnection(RequestFault requestFault, String seen) {
        World.run(WorldOptions.of(1), world -> {
            world.requestFaults(request -> request.number() == 0 ? requestFault : RequestFault.NONE);
            Transport transport = RawCall.transport(world);
            RawCall.put(transport, 0, Route.DEFAULT);
            RawCall sameRoute = RawCall.put(transport, 0, Route.DEFAULT);
            RawCall newRoute = RawCall.put(transport, 0, new Route(Optional.empty(), 1));
            world.sleep(Duration.ofMinutes(1));

            assertThat(sameRoute.outcome()).isEqualTo(seen);
            assertThat(newRoute.outcome()).isEqualTo("message status 0");
        });
    }

    @Test
    void settle_withALateResponse_waitsForIt() {
        World.run(WorldOptions.of(1), world -> {
            world.requestFaults(_ -> RequestFault.RESPONSE_LATE);
            RawCall put = RawCall.put(world, 0);
            world.sleep(Duration.ofMillis(9));
            assertThat(put.outcome()).isEmpty();

            world.settle();

            assertThat(put.outcome()).isEqualTo("message status 0");
        });
    }

    @Test
    void lateLogin_afterAReset_isSilentUntilItsClientSeesAnEnd() {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            world.requestFaults(_ -> RequestFault.RESPONSE_LATE);
            RawCall login = RawCall.unary(world, 0, "Auth/Authenticate", request -> request.text(1, "user"));
            world.sleep(Duration.ofMillis(5));

            world.network().resetConnections("raw");
            world.sleep(Duration.ofMillis(4));
            Duration stillSilent = world.now();
            assertThat(login.outcome()).isEmpty();
            world.sleep(Duration.ofMinutes(1));

            assertThat(world.trace().environmentEvents()).singleElement().satisfies(event -> {
                assertThat(event.kind()).isEqualTo(EnvironmentEvent.Kind.SILENT_LOGIN);
                assertThat(event.to()).isGreaterThan(stillSilent);
            });
        });
    }

    @ParameterizedTest
    @CsvSource({
        "Auth/Authenticate, true,  true,  '',               1",
        "Auth/Authenticate, true,  false, message status 0, 0",
        "Auth/Authenticate, false, true,  '',               0",
        "KV/Put,            true,  true,  '',               0"
    })
    void login_isBeyondProbesOnlyIfSilentAfterGoAway(
            String method, boolean hasGoAway, boolean isSilent, String seen, int environmentEvents) {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            try (Transport transport = RawCall.transport(world)) {
                RawCall call = RawCall.unary(transport, 0, method, request -> request.text(1, "user"));
                if (isSilent) {
                    world.network().silenceConnections("raw");
                }
                if (hasGoAway) {
                    world.network().goAway("raw");
                }

                world.sleep(Duration.ofSeconds(1));

                assertThat(call.outcome()).isEqualTo(seen);
            }
            world.sleep(Duration.ofSeconds(1));
            assertThat(silentLogins(world)).isEqualTo(environmentEvents);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "Auth/Authenticate, true,  CONNECT_TIMEOUT proved, 1",
        "Auth/Authenticate, false, CONNECT_FAILED proved,  0",
        "KV/Put,            true,  CONNECT_TIMEOUT proved, 0"
    })
    void login_withoutConnection_isSilentOnlyIfItHasWaited(
            String method, boolean isCutOff, String seen, int environmentEvents) {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            if (isCutOff) {
                world.network().cutOff("raw");
            } else {
                world.cluster().stop(0);
            }
            RawCall call = RawCall.unary(world, 0, method, request -> request.text(1, "user"));
            world.sleep(Duration.ofMinutes(1));

            assertThat(call.outcome()).isEqualTo(seen);
            assertThat(silentLogins(world)).isEqualTo(environmentEvents);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, CONNECTION_LOST", "false, ''"})
    void put_whoseConnectionFallsSilent_getsAnEarlierReset(boolean isReset, String seen) {
        World.run(WorldOptions.of(1), world -> {
            RawCall put = RawCall.put(world, 0);

            if (isReset) {
                world.network().resetConnections("raw");
            }
            world.network().silenceConnections("raw");
            world.sleep(Duration.ofMinutes(1));

            assertThat(put.outcome()).isEqualTo(seen);
        });
    }

    @Test
    void heldPut_afterItsTransportClosed_stillArrives() {
        World.run(WorldOptions.of(1), world -> {
            world.requestFaults(_ -> RequestFault.HELD);
            try (Transport transport = RawCall.transport(world)) {
                RawCall.put(transport, 0, Route.DEFAULT);
            }
            world.sleep(Duration.ofHours(1));
            assertThat(world.commitLog().revisions()).isEmpty();

            world.releaseHeld();

            assertThat(world.awaitUntil(() -> world.commitLog().revision() == 2, Duration.ofSeconds(1)))
                    .isTrue();
        });
    }

    private static long silentLogins(World world) {
        return world.trace().environmentEvents().stream()
                .filter(one -> one.kind() == EnvironmentEvent.Kind.SILENT_LOGIN)
                .count();
    }
}
