package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNone;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.RequiresCapability;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T1.7 and T1.8: the name in the TLS handshake. */
public abstract class ServerNameChapter {

    private static Transport expecting(String name, Mode mode, Fixture fixture) {
        return mode.transport(
                fixture, options -> options.tls(fixture.certificates().client()).serverName(name));
    }

    @ParameterizedTest
    @EnumSource
    @Certifies(Rule.T1_7)
    void hostWithoutDot_isIndicated(Mode mode, Fixture fixture) throws Exception {
        Transport transport = mode.transport(
                fixture, options -> options.tls(fixture.certificates().client()));
        ConnectionIdServer server = ConnectionIdServer.named("localhost", mode, fixture);
        mode.execute(fixture, transport, server.get("localhost", "/", Route.DEFAULT))
                .as("a TLS request to localhost")
                .awaitBody();
        expectEqual(List.of("localhost"), server.serverNames(), "the SNI name that the server received");
    }

    @ParameterizedTest
    @EnumSource
    @RequiresCapability(Capability.SERVER_NAME)
    @Certifies(Rule.T1_8)
    void serverName_replacesHostOnlyInTls(Mode mode, Fixture fixture) throws Exception {
        Transport transport = expecting("etcd", mode, fixture);
        ConnectionIdServer server = ConnectionIdServer.named("etcd", mode, fixture);
        for (String host : List.of("127.0.0.1", "localhost")) {
            mode.execute(fixture, transport, server.get(host, "/", Route.DEFAULT))
                    .as("a request to a server whose certificate matches serverName but not the URI's host")
                    .awaitBody();
        }
        expectEqual(
                List.of("etcd", "etcd"), server.serverNames(), "the SNI names of two connections with serverName set");
        expectEqual(
                List.of(server.authority("127.0.0.1"), server.authority("localhost")),
                server.hosts(),
                "the Host headers, which serverName must not change,");
    }

    @ParameterizedTest
    @EnumSource
    @RequiresCapability(Capability.SERVER_NAME)
    @Certifies(Rule.T1_8)
    void serverNameThatIsAnAddress_isCheckedButNotSent(Mode mode, Fixture fixture) throws Exception {
        Transport transport = expecting("127.0.0.2", mode, fixture);
        ConnectionIdServer server = ConnectionIdServer.named("127.0.0.2", mode, fixture);
        mode.execute(fixture, transport, server.get("localhost", "/", Route.DEFAULT))
                .as("a request to a server whose certificate matches the IP address in serverName")
                .awaitBody();
        expect(
                server.serverNames().equals(List.of("")),
                "expected one handshake without SNI because serverName is an IP address, but got the SNI names "
                        + server.serverNames());
    }

    @ParameterizedTest
    @EnumSource
    @RequiresCapability(Capability.SERVER_NAME)
    @Certifies(Rule.T1_8)
    void certificateForHostButNotServerName_isRefused(Mode mode, Fixture fixture) throws Exception {
        Transport transport = expecting("etcd.test", mode, fixture);
        ConnectionIdServer server = ConnectionIdServer.named("localhost", mode, fixture);
        mode.execute(fixture, transport, server.get("localhost", "/", Route.DEFAULT))
                .as("a request to a server whose certificate matches the URI's host but not serverName")
                .awaitFailure(Kind.TLS);
        expectNone(server.hosts(), "request at a server whose certificate does not match serverName");
    }
}
