package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.transport.okhttp.ConnectionPermits.Permit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the connection limit, which the transport implements itself because OkHttp has none (T7.1). */
class ConnectionPermitsTest {

    private static Permit acquire(ConnectionPermits permits, List<Integer> begun, int number) {
        Permit permit = permits.permit(() -> begun.add(number));
        permit.acquire();
        return permit;
    }

    @Test
    void release_whileOthersWait_beginsTheNextInOrder() {
        List<Integer> begun = new ArrayList<>();
        ConnectionPermits permits = new ConnectionPermits(2);
        List<Permit> all =
                IntStream.range(0, 6).mapToObj(i -> acquire(permits, begun, i)).toList();
        assertThat(begun).containsExactly(0, 1);
        all.get(3).release();
        all.get(1).release();
        all.get(1).release();
        assertThat(begun).containsExactly(0, 1, 2);
        all.get(0).release();
        all.get(2).release();
        assertThat(begun).containsExactly(0, 1, 2, 4, 5);
        all.forEach(Permit::release);
        acquire(permits, begun, 6);
        acquire(permits, begun, 7);
        acquire(permits, begun, 8);
        assertThat(begun).containsExactly(0, 1, 2, 4, 5, 6, 7);
    }

    @Test
    void acquire_afterRelease_doesNotBegin() {
        List<Integer> begun = new ArrayList<>();
        ConnectionPermits permits = new ConnectionPermits(1);
        Permit permit = permits.permit(() -> begun.add(1));
        permit.release();
        permit.acquire();
        acquire(permits, begun, 2);
        assertThat(begun).containsExactly(2);
    }

    @Test
    void limitReached_exchangesWaitInOrder() throws Exception {
        // T7.1
        Semaphore mayAnswer = new Semaphore(0);
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(connection -> {
                while (true) {
                    connection.readRequest();
                    mayAnswer.acquire();
                    connection.write(ok("x"));
                }
            });
            Transport narrow = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
            List<RecordingListener> all = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                all.add(fixture.execute(narrow, get(server.uri("/" + i))));
            }
            mayAnswer.release(20);
            for (RecordingListener each : all) {
                each.awaitBody();
            }
            assertThat(server.requests())
                    .extracting(ReceivedRequest::target)
                    .containsExactlyElementsOf(
                            IntStream.range(0, 20).mapToObj(i -> "/" + i).toList());
            assertThat(server.accepted().availablePermits()).isOne();
        }
    }

    @RepeatedTest(20)
    @Tag("slow")
    void noPermitIsLost_howeverExchangesEnd(RepetitionInfo repetition) throws Exception {
        // T7.1
        Random random = new Random(repetition.getCurrentRepetition());
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(connection -> {
                while (true) {
                    if (connection.readRequest().target().startsWith("/held")) {
                        connection.stall();
                    }
                    if (random.nextInt(4) == 0) {
                        return;
                    }
                    connection.write(ok("x"));
                }
            });
            Transport narrow = fixture.transport(options -> options.maxConnectionsPerEndpoint(3));
            List<RecordingListener> all = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                RecordingListener listener = fixture.execute(narrow, get(server.uri("/" + i)));
                all.add(listener);
                if (random.nextInt(3) == 0) {
                    all.get(random.nextInt(all.size())).cancel();
                }
            }
            for (RecordingListener each : all) {
                each.awaitEnd();
            }
            // The server never responds to these requests, so each one needs its own permit.
            for (String path : List.of("/held/1", "/held/2", "/held/3")) {
                fixture.execute(narrow, get(server.uri(path)));
                fixture.timeouts().await(() -> server.hasSeen(path), "the server receives " + path);
            }
            assertThat(fixture.violations()).isEmpty();
        }
    }
}
