package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Host;
import dev.pinwheel.etcd.tck.server.Http2Limits;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * How the transport and the server of a sample are connected.
 *
 * @param hasOneConnection whether {@code maxConnectionsPerEndpoint} is 1, so that no other connection can hide a leak
 */
record Setup(Protocol protocol, Security security, boolean hasOneConnection) {

    enum Protocol {
        HTTP_1(Http2.OFF),
        NEGOTIATED_HTTP_2(Http2.NEGOTIATE),
        /** For a transport that speaks only HTTP/2, but does not declare GRPC. */
        HTTP_2(Http2.PRIOR_KNOWLEDGE),
        /** HTTP/2 whose requests may be open. */
        GRPC(Http2.PRIOR_KNOWLEDGE);

        private final Http2 option;

        Protocol(Http2 option) {
            this.option = option;
        }

        Http2 option() {
            return option;
        }

        private boolean isSpokenBy(TransportFactory factory) {
            boolean declaresGrpc = factory.capabilities().contains(Capability.GRPC);
            return switch (this) {
                case HTTP_1 -> Fixture.speaksHttp1(factory);
                case NEGOTIATED_HTTP_2 -> factory.capabilities().contains(Capability.HTTP2);
                case HTTP_2 -> !declaresGrpc && !Fixture.speaksHttp1(factory);
                case GRPC -> declaresGrpc;
            };
        }
    }

    enum Security {
        PLAIN,
        TLS_1_2,
        TLS_1_3
    }

    /** Returns the setups whose protocol the transport speaks, and whose options it accepts. */
    static List<Setup> supportedBy(Fixture fixture, TlsConfig tls) {
        List<Setup> all = new ArrayList<>();
        for (Protocol protocol : Protocol.values()) {
            if (protocol.isSpokenBy(fixture.factory())) {
                for (Security security : Security.values()) {
                    all.add(new Setup(protocol, security, false));
                    all.add(new Setup(protocol, security, true));
                }
            }
        }
        all.removeIf(setup -> setup.protocol == Protocol.NEGOTIATED_HTTP_2 && setup.security == Security.PLAIN);
        return all.stream().filter(setup -> setup.isAcceptedBy(fixture, tls)).toList();
    }

    private boolean isAcceptedBy(Fixture fixture, TlsConfig tls) {
        try {
            fixture.closing(fixture.factory()
                    .create(configure(TransportConfig.builder(), tls).build()));
            return true;
        } catch (UnsupportedOptionException refused) {
            return false;
        }
    }

    TransportConfig.Builder configure(TransportConfig.Builder options, TlsConfig tls) {
        TransportConfig.Builder limited = hasOneConnection ? options.maxConnectionsPerEndpoint(1) : options;
        TransportConfig.Builder secured = security == Security.PLAIN ? limited : limited.tls(tls);
        return secured.http2(protocol.option);
    }

    RawServer startServer(Host host, TlsOptions tls, Http2Limits limits, Script script) {
        if (security == Security.PLAIN) {
            return protocol == Protocol.HTTP_1
                    ? RawServer.plain(host, script, false)
                    : RawServer.plain(host, script, limits);
        }
        TlsOptions chosen = tls.version(security == Security.TLS_1_2 ? "TLSv1.2" : "TLSv1.3");
        return protocol == Protocol.HTTP_1
                ? RawServer.tls(host, chosen, script, false)
                : RawServer.tls(host, chosen.agreeingTo("h2"), script, limits);
    }
}
