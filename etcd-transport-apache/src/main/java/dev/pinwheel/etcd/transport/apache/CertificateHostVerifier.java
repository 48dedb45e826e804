package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.CertificateNames;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.hc.client5.http.ssl.HttpClientHostnameVerifier;

/**
 * Verifies the hostname after the handshake, because a user's trust manager may check only the certificate chain
 * (T1.5).
 */
final class CertificateHostVerifier implements HttpClientHostnameVerifier {

    @Override
    public void verify(String host, X509Certificate certificate) throws SSLPeerUnverifiedException {
        CertificateNames.verify(host, certificate);
    }

    @Override
    public boolean verify(String host, SSLSession session) {
        try {
            CertificateNames.verify(host, session);
            return true;
        } catch (SSLPeerUnverifiedException wrongHost) {
            return false;
        }
    }
}
