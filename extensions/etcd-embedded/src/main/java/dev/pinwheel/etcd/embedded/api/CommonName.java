package dev.pinwheel.etcd.embedded.api;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads the common name of a certificate, which etcd uses as the user name. */
public final class CommonName {
    private CommonName() {}

    /** Returns the subject's common name, if any. Like etcd, uses the last one if there are several. */
    public static Optional<String> of(X509Certificate certificate) {
        try {
            List<Rdn> names = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns();
            return names.stream()
                    .filter(name -> name.getType().equalsIgnoreCase("CN"))
                    .map(name -> name.getValue().toString())
                    .reduce((_, later) -> later);
        } catch (InvalidNameException impossible) {
            throw new IllegalStateException("failed to parse the certificate's subject name", impossible);
        }
    }
}
