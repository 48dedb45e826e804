package dev.pinwheel.etcd.tck.chapter;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
        TellingServer server = TellingServer.named("localhost", mode, fixture);
        mode.execute(fixture, transport, server.get("localhost", "/", Route.DEFAULT))
                .awaitBody();
        assertEquals(List.of("localhost"), server.serverNames(), "SNI");
    }

    @ParameterizedTest
    @EnumSource
    @RequiresCapability(Capability.SERVER_NAME)
    @Certifies(Rule.T1_8)
    void serverName_replacesHostOnlyInTls(Mode mode, Fixture fixture) throws Exception {
        Transport transport = expecting("etcd", mode, fixture);
        TellingServer server = TellingServer.named("etcd", mode, fixture);
        for (String host : List.of("127.0.0.1", "localhost")) {
            mode.execute(fixture, transport, server.get(host, "/", Route.DEFAULT))
                    .awaitBody();
        }
        assertEquals(List.of("etcd", "etcd"), server.serverNames(), "SNI");
        assertEquals(List.of(server.authority("127.0.0.1"), server.authority("localhost")), server.hosts(), "Host");
    }

    @ParameterizedTest
    @EnumSource
    @RequiresCapability(Capability.SERVER_NAME)
    @Certifies(Rule.T1_8)
    void serverNameThatIsAnAddress_isCheckedButNotSent(Mode mode, Fixture fixture) throws Exception {
        Transport transport = expecting("127.0.0.2", mode, fixture);
        TellingServer server = TellingServer.named("127.0.0.2", mode, fixture);
        mode.execute(fixture, transport, server.get("localhost", "/", Route.DEFAULT))
                .awaitBody();
        assertEquals(List.of(""), server.serverNames(), "SNI");
    }

    @ParameterizedTest
    @EnumSource
    @RequiresCapability(Capability.SERVER_NAME)
    @Certifies(Rule.T1_8)
    void certificateForHostButNotServerName_isRefused(Mode mode, Fixture fixture) throws Exception {
        Transport transport = expecting("etcd.test", mode, fixture);
        TellingServer server = TellingServer.named("localhost", mode, fixture);
        mode.execute(fixture, transport, server.get("localhost", "/", Route.DEFAULT))
                .awaitFailure(Kind.TLS);
        assertEquals(List.of(), server.hosts(), "requests sent to the wrong server");
    }
}
