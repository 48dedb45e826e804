package dev.pinwheel.etcd.transport.okhttp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.Connection;
import okhttp3.ConnectionSpec;
import okhttp3.Interceptor;
import okhttp3.TlsVersion;
import org.junit.jupiter.api.Test;

class ConnectionSpecsTest {
    @Test
    void v3OverHttps_connectsWithinTheLimits() {
        CertificateAuthority ca = CertificateAuthority.create();
        ConnectionSpec limits = new ConnectionSpec.Builder(ConnectionSpec.RESTRICTED_TLS)
                .tlsVersions(TlsVersion.TLS_1_2)
                .build();
        List<TlsVersion> used = new CopyOnWriteArrayList<>();
        Interceptor recorder = chain -> {
            Connection connection = Objects.requireNonNull(chain.connection());
            used.add(Objects.requireNonNull(connection.handshake()).tlsVersion());
            return chain.proceed(chain.request());
        };
        OkHttpTransportFactory limited = new OkHttpTransportFactory()
                .customize(okHttp -> okHttp.connectionSpecs(List.of(limits)).addNetworkInterceptor(recorder));

        try (EmbeddedEtcd etcd =
                        EmbeddedEtcd.builder().members(1).tls(ca.serverTls()).start();
                EtcdClient client = EtcdClient.builder()
                        .endpoints(etcd.endpoints())
                        .tls(Tls.of(ca.clientContext(), ca.trustManager()))
                        .transport(limited)
                        .responseTimeout(OkHttpFixtures.LONG_TIMEOUT)
                        .deadline(OkHttpFixtures.LONG_TIMEOUT)
                        .build()) {
            assertThat(client.kv().get("key")).isEmpty();
            assertThat(used).containsOnly(TlsVersion.TLS_1_2);
        }
    }
}
