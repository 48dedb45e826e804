package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.pem.PemContexts;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.provider.ClientProvider;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/** Lets the API find this implementation. */
public final class CoreClientProvider implements ClientProvider {

    /** For {@link java.util.ServiceLoader}. */
    public CoreClientProvider() {
        // Nothing to prepare.
    }

    @Override
    public EtcdV2Client.Builder newV2Builder() {
        return newV2Builder(new SystemRuntime());
    }

    /** Returns a builder whose clients use the given runtime's clock and threads, for tests. */
    public static EtcdV2Client.Builder newV2Builder(ClientRuntime runtime) {
        return new V2ClientBuilder(runtime);
    }

    @Override
    public EtcdClient.Builder newV3Builder() {
        return newV3Builder(new SystemRuntime());
    }

    /** Returns a builder whose clients use the given runtime's clock and threads, for tests. */
    public static EtcdClient.Builder newV3Builder(ClientRuntime runtime) {
        return new V3ClientBuilder(runtime);
    }

    @Override
    public X509TrustManager newTrustManager(Path caCertificate) {
        return PemContexts.trusting(caCertificate);
    }

    @Override
    public SSLContext newSslContext(X509TrustManager trust) {
        return PemContexts.context(trust);
    }

    @Override
    public SSLContext newSslContext(X509TrustManager trust, Path certificate, Path privateKey) {
        return PemContexts.context(trust, certificate, privateKey);
    }
}
