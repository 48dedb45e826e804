package dev.pinwheel.etcd.embedded.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;

/**
 * A certificate with its private key.
 *
 * <p>{@link #toString} does not contain the key.
 */
public record Identity(X509Certificate certificate, PrivateKey privateKey) {

    /** Returns the certificate in PEM. */
    public String certificatePem() {
        return pem(certificate);
    }

    /** Returns the private key in PEM (PKCS #8), without a password. Use this only for test keys. */
    public String privateKeyPem() {
        return pem("PRIVATE KEY", privateKey.getEncoded());
    }

    /** Returns the name in the certificate. */
    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().toString();
    }

    static String pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException broken) {
            throw new IllegalArgumentException("certificate cannot be encoded", broken);
        }
    }

    private static String pem(String what, byte[] encoded) {
        byte[] lineEnd = {'\n'};
        String body = Base64.getMimeEncoder(64, lineEnd).encodeToString(encoded);
        return "-----BEGIN " + what + "-----\n" + body + "\n-----END " + what + "-----\n";
    }
}
