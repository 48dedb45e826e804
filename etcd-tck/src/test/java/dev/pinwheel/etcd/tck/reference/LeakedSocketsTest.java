package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Tests the socket leak check that runs after every TCK test, whichever rule that test covers. */
@Tag("slow")
class LeakedSocketsTest {
    private static final Timeouts SHORT = new Timeouts(0.2);

    @Test
    void leakWhileServerIsNotReading_isFound() throws InterruptedException {
        Flaws flaws = Flaws.only(Flaw.LEAKS_THE_SOCKET_OF_A_MALFORMED_RESPONSE);
        try (Fixture fixture = new Fixture(new ReferenceTransportFactory(flaws), SHORT)) {
            RawServer server = fixture.plain(connection -> {
                connection.readRequest();
                connection.write("not HTTP\r\n\r\n");
                new CountDownLatch(1).await();
            });
            fixture.get(server, RecordingListener.unlimited()).awaitFailure(Kind.PROTOCOL);

            assertThatThrownBy(fixture::closeAndCheckLeaks)
                    .hasMessageStartingWith("T4.6: ")
                    .hasMessageContaining("left 1 socket open");
            assertThat(server.openConnections())
                    .as("connections that the server sees, on any system")
                    .isOne();
        }
    }

    /** When tests run in parallel, another test's server can reuse a closed server's port. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void socketToAnotherServerOnTheSamePort_isNotALeak() throws IOException {
        try (Fixture fixture = new Fixture(new ReferenceTransportFactory(Flaws.none()), SHORT)) {
            int port = fixture.plain(ServerConnection::stall).uri("/").getPort();
            try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2"));
                    Socket unrelated = new Socket()) {
                unrelated.connect(other.getLocalSocketAddress());

                assertThatCode(fixture::closeAndCheckLeaks).doesNotThrowAnyException();
            }
        }
    }

    @Test
    void leakInEveryCell_failsOneCellAndRunsTheOthers() {
        Events cells = SuiteTests.select(
                        FlawedTransportTck.class, Set.of("eventInState_keepsInvariants"), "MatrixSample")
                .configurationParameter(FlawParameters.FLAW, Flaw.KEEPS_CONNECTIONS_AFTER_CLOSE.name())
                .configurationParameter(FlawParameters.TIME_FACTOR, "0.4")
                .execute()
                .testEvents();

        assertThat(cells.failed().count()).isOne();
        assertThat(cells.succeeded().count()).isGreaterThan(5);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void leakAfterServerClosed_failsOnlyTheFirstTest() {
        String method = "truncatedBody_failsWithConnectionLost";
        EngineTestKit.Builder tests = SuiteTests.select(FlawedTransportTck.class, Set.of(method), "Body");

        assertThat(SuiteTests.failures(Flaw.LEAKS_SOCKETS_THAT_THE_SERVER_CLOSED, tests, 0.4))
                .extracting(Throwable::getMessage)
                .singleElement()
                .asString()
                .startsWith("T4.6: ")
                .contains("left 1 socket open", "again: mvn test -Dtest='*#" + method);
    }
}
