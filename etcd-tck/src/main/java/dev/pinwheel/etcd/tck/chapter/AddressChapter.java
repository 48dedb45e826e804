package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;

import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Host;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** T6.3: the Host header names the server of the URI. */
public abstract class AddressChapter {
    private static final String HINT = "an IPv6 address needs its brackets in Host, in :authority and in a URI";

    @Test
    @Certifies(value = Rule.T6_3, hint = HINT, failureHint = HINT)
    void ipv6Address_keepsItsBracketsInHost(Fixture fixture) throws Exception {
        Assumptions.assumeTrue(Host.IPV6.isAvailable(), "this machine has no IPv6 loopback address");
        RawServer server = fixture.plain(Host.IPV6, Scripts.answering(Scripts.ok("x")));
        fixture.get(server).as("a request to an IPv6 address").awaitBody();
        expectEqual(server.authority(), server.requests().get(0).host(), "the Host header");
    }
}
