package dev.pinwheel.etcd.embedded.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Creates SSL contexts, key managers and trust managers from certificates. */
final class Contexts {
    private static final String ALIAS = "it";
    private static final char[] NO_PASSWORD = {'-'};

    private Contexts() {}

    static SSLContext of(KeyManager[] identity, X509TrustManager trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity, new TrustManager[] {trust}, null);
        return context;
    }

    static KeyManager[] keyManagers(Identity identity) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        Certificate[] chain = {identity.certificate()};
        store.setEntry(ALIAS, new KeyStore.PrivateKeyEntry(identity.privateKey(), chain), cheapProtection());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    /**
     * Protects the key with a single hash iteration, which is safe because the key store exists only in memory. The
     * default would hash the password 20,000 times for each context.
     */
    private static KeyStore.PasswordProtection cheapProtection() {
        PBEParameterSpec oneRound = new PBEParameterSpec(new byte[16], 1, new IvParameterSpec(new byte[16]));
        return new KeyStore.PasswordProtection(NO_PASSWORD, "PBEWithHmacSHA256AndAES_128", oneRound);
    }

    static X509TrustManager trustManager(X509Certificate authority) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setCertificateEntry(ALIAS, authority);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return Arrays.stream(trust.getTrustManagers())
                .filter(X509TrustManager.class::isInstance)
                .map(X509TrustManager.class::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("no trust manager for X.509"));
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
