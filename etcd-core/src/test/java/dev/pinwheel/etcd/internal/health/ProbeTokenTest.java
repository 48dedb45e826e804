package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/**
 * Tests that routine quorum probes include the auth token only if the client may have a TLS certificate. Without the
 * token, etcd would take the user name from that certificate (F13).
 */
class ProbeTokenTest {
    private static final byte[] TOKEN = {0, 0, 0, 0, 3, 2 << 3 | 2, 1, 't'};

    private final FakeMember member = new FakeMember();
    private final List<String> tokensOfProbes = new CopyOnWriteArrayList<>();
    private final FakeNetwork network = new FakeNetwork(_ -> this::react);
    private volatile Function<HttpRequest, Reaction> probeWithToken = member;
    private final AtomicInteger logins = new AtomicInteger();

    @Test
    void withACertificate_probesCarryTheToken() throws NoSuchAlgorithmException {
        try (EtcdClient client = withCertificate()) {
            readForSevenSeconds(client);
        }
        assertThat(tokensOfProbes).containsExactly("t", "t", "t");
    }

    @Test
    void withoutACertificate_probesCarryNone() {
        try (EtcdClient client = network.client("https://a:1", "https://b:1")
                .credentials("ann", "secret")
                .build()) {
            readForSevenSeconds(client);
        }
        assertThat(tokensOfProbes).containsExactly("", "", "");
    }

    @Test
    void tokenThatHangs_raisesNoSuspicion() throws NoSuchAlgorithmException {
        probeWithToken = _ -> silence();
        try (EtcdClient client = withCertificate()) {
            readForSevenSeconds(client);
            assertThat(client.endpoints()).first().isEqualTo(URI.create("https://a:1"));
        }
        assertThat(tokensOfProbes).startsWith("t", "");
    }

    @Test
    void refusedToken_causesOneLogin() throws NoSuchAlgorithmException {
        probeWithToken =
                request -> logins.get() < 2 ? grpcError(16, "etcdserver: invalid auth token") : member.apply(request);
        try (EtcdClient client = withCertificate()) {
            readForSevenSeconds(client);
        }
        assertThat(logins).hasValue(2);
    }

    private EtcdClient withCertificate() throws NoSuchAlgorithmException {
        return network.client("https://a:1", "https://b:1")
                // The client can't inspect an SSLContext, so it assumes that there is a client certificate.
                .tls(Tls.of(SSLContext.getDefault()))
                .credentials("ann", "secret")
                .build();
    }

    private static void readForSevenSeconds(EtcdClient client) {
        for (int i = 0; i < 70; i++) {
            client.kv().get(Get.key("k").serializable());
            VirtualTime.pass(Duration.ofMillis(100));
        }
    }

    private Reaction react(HttpRequest request) {
        String token = request.headers().first("token").orElse("");
        if (FakeMember.is(request, "Authenticate")) {
            logins.incrementAndGet();
            return new Reaction.Grpc(TOKEN, Headers.of("grpc-status", "0"));
        }
        if (FakeMember.is(request, "Range")
                && request.headers().first("pinwheel-probe").isPresent()) {
            tokensOfProbes.add(token);
            return token.isEmpty() ? member.apply(request) : probeWithToken.apply(request);
        }
        return token.equals("t") ? member.apply(request) : grpcError(16, "etcdserver: invalid auth token");
    }
}
