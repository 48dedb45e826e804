package dev.pinwheel.etcd.embedded.tls;

import java.time.Duration;
import java.util.List;

/**
 * Describes a certificate to issue: its name, purpose and validity period. Immutable.
 *
 * <pre>{@code
 * authority.issue(CertificateSpec.server());                     // for the members of an embedded cluster
 * authority.issue(CertificateSpec.server("elsewhere.test"));     // for the wrong host
 * authority.issue(CertificateSpec.server().expired());
 * authority.issue(CertificateSpec.client("alice"));
 * }</pre>
 */
public final class CertificateSpec {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration YEAR = Duration.ofDays(365);

    private final Purpose purpose;
    private final String commonName;
    private final List<String> hosts;
    private final Duration validFrom;
    private final Duration validUntil;

    private CertificateSpec(
            Purpose purpose, String commonName, List<String> hosts, Duration validFrom, Duration validUntil) {
        this.purpose = purpose;
        this.commonName = commonName;
        this.hosts = hosts;
        this.validFrom = validFrom;
        this.validUntil = validUntil;
    }

    enum Purpose {
        AUTHORITY,
        SERVER,
        CLIENT
    }

    /**
     * Describes a certificate for a server on this machine: {@code localhost}, {@code 127.0.0.1} and {@code ::1}. Valid
     * from yesterday until a year from now.
     */
    public static CertificateSpec server() {
        return server("localhost", "127.0.0.1", "::1");
    }

    /**
     * Describes a certificate for a server with these hosts. Valid from yesterday until a year from now.
     *
     * @param host a DNS name, which may start with {@code *.}, or an IP address; it is also the common name
     * @throws IllegalArgumentException if a host is neither
     */
    public static CertificateSpec server(String host, String... others) {
        List<String> hosts = List.of(Extensions.checkedHosts(host, others));
        return new CertificateSpec(Purpose.SERVER, host, hosts, DAY.negated(), YEAR);
    }

    /**
     * Describes a certificate for a client. Valid from yesterday until a year from now.
     *
     * @param commonName members with {@code mutualTls()} use it as the user name
     * @throws IllegalArgumentException if {@code commonName} is blank
     */
    public static CertificateSpec client(String commonName) {
        if (commonName.isBlank()) {
            throw new IllegalArgumentException("commonName must not be blank");
        }
        return new CertificateSpec(Purpose.CLIENT, commonName, List.of(), DAY.negated(), YEAR);
    }

    static CertificateSpec authority(String commonName) {
        return new CertificateSpec(Purpose.AUTHORITY, commonName, List.of(), DAY.multipliedBy(-3), YEAR);
    }

    /** Returns a copy that was valid for one day, until yesterday. */
    public CertificateSpec expired() {
        return new CertificateSpec(purpose, commonName, hosts, DAY.multipliedBy(-2), DAY.negated());
    }

    /** Returns a copy that is valid from tomorrow. */
    public CertificateSpec notYetValid() {
        return new CertificateSpec(purpose, commonName, hosts, DAY, YEAR);
    }

    /** Returns a copy with the host only in the common name, which clients must not accept. */
    public CertificateSpec withoutAlternativeNames() {
        return new CertificateSpec(purpose, commonName, List.of(), validFrom, validUntil);
    }

    /** Returns the purpose, name and hosts. */
    @Override
    public String toString() {
        return purpose + " " + commonName + " " + hosts;
    }

    Purpose purpose() {
        return purpose;
    }

    String commonName() {
        return commonName;
    }

    List<String> hosts() {
        return hosts;
    }

    /** Returns the start of the validity period, relative to the time of issue. */
    Duration validFrom() {
        return validFrom;
    }

    /** Returns the end of the validity period, relative to the time of issue. */
    Duration validUntil() {
        return validUntil;
    }
}
